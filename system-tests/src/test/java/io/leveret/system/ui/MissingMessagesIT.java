package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Loses messages in each way that a setting can cause, and follows links from the overview to the explanation. */
@Tag("browser")
@OnSharedCluster
class MissingMessagesIT {
    private static final String EXCHANGE = "shop";

    /** A queue or exchange that loses messages, and what its page must say. */
    private record Loss(String name, String reason, int count, String setting) {}

    private static final List<Loss> LOSSES = List.of(
            new Loss("prices", "Over the length limit", 2, "max-length = 1 in policy 'prices'"),
            new Loss("uploads", "Over the length limit", 2, "argument x-max-length-bytes = 10"),
            new Loss("sessions", "Expired", 3, "message-ttl = 1 in policy 'sessions'"),
            new Loss("quotes", "Expired", 3, "message property expiration"),
            new Loss("mail", "Rejected by a consumer", 1, "no dead-letter-exchange"),
            new Loss("jobs", "Over the delivery limit", 1, "argument x-delivery-limit = 0"),
            new Loss("ring", "Dead-letter cycle", 3, "argument x-dead-letter-exchange = ''"),
            new Loss("refunds", "No dead-letter target", 3, "argument x-dead-letter-exchange = typo"),
            new Loss("invoices", "Target queue full", 3, "x-dead-letter-exchange"),
            new Loss("exports", "Refused by the full queue", 2, "argument x-max-length = 1"),
            new Loss("payments", "Duplicate", 3, "argument x-message-deduplication = true"),
            new Loss(EXCHANGE, "Unroutable", 3, "no alternate-exchange"));

    private Channel channel;

    @Test
    void eachLossIsExplainedWithinThreeClicksOfTheOverview() throws Exception {
        Cluster cluster = Cluster.shared();
        cluster.policy("prices", "^prices$", "{\"ha-mode\":\"all\",\"max-length\":1}");
        cluster.policy("sessions", "^sessions$", "{\"ha-mode\":\"all\",\"message-ttl\":1}");
        try (Connection connection = cluster.connect(2);
                Operator operator = new Operator(cluster)) {
            channel = connection.createChannel();
            channel.confirmSelect();
            loseMessages();
            loseQueues(cluster);
            operator.logsIn();
            for (Loss loss : LOSSES) {
                findExplanation(operator, loss);
            }
            operator.opens("/");
            operator.clicks("Recent discards");
            operator.reads(
                    "tr[data-reason=queue_expired]", "reports", "deleted queue", "expires = 1 in policy 'reports'");
            operator.reads("tr[data-reason=queue_auto_deleted]", "replies", "queue property auto_delete");
            photograph(operator, "discards-list");
            operator.opens("/");
            photograph(operator, "discards-overview");
            operator.opens("/queues/%2F/prices");
            operator.reads("#discards", "3 received = 0 taken + 2 discarded + 1 still queued");
            operator.clicks("Recent discards");
            photograph(operator, "discards-queue");
            assertThat(operator.links("#discards .outcomes a").get(0))
                    .startsWith("/policies?")
                    .contains("edit=prices");
        }
    }

    private static void findExplanation(Operator operator, Loss loss) throws IOException {
        operator.opens("/");
        operator.clicks("Recent discards");
        operator.reads("h1", "Recent discards");
        await().untilAsserted(() -> {
            operator.reloads();
            assertThat(operator.reads("main", "")).contains(loss.name());
        });
        operator.clicks(loss.name());
        operator.reads("#discards .outcomes tbody tr", loss.reason(), loss.setting());
        operator.reads("#discards .outcomes td.num", String.valueOf(loss.count()));
        operator.clicks("Recent discards");
        operator.reads("#discard-samples", loss.reason(), "order-");
        if (loss.name().equals(EXCHANGE)) {
            photograph(operator, "discards-exchange");
        }
    }

    private void loseMessages() throws Exception {
        fill("prices", Map.of());
        fill("uploads", Map.of("x-max-length-bytes", 10));
        fill("sessions", Map.of());
        channel.queueDeclare("quotes", true, false, false, Map.of());
        publish("", "quotes", new AMQP.BasicProperties.Builder().expiration("1"));
        fill("mail", Map.of());
        channel.basicReject(channel.basicGet("mail", false).getEnvelope().getDeliveryTag(), false);
        fill("jobs", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0));
        channel.basicReject(channel.basicGet("jobs", false).getEnvelope().getDeliveryTag(), true);
        fill("ring", Map.of("x-message-ttl", 1, "x-dead-letter-exchange", ""));
        fill("refunds", Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "typo"));
        channel.queueDeclare("full", true, false, false, Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        fill("invoices", Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "full"));
        fill("exports", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        for (int i = 0; i < 2; i++) {
            fill("payments", Map.of("x-message-deduplication", true));
        }
        channel.exchangeDeclare(EXCHANGE, "topic", true);
        publish(EXCHANGE, "order." + Character.toString(0x202e) + "paid", new AMQP.BasicProperties.Builder());
    }

    private void loseQueues(Cluster cluster) throws Exception {
        fill("reports", Map.of());
        cluster.policy("reports", "^reports$", "{\"expires\":1}");
        channel.queueDeclare("replies", true, false, true, Map.of());
        publish("", "replies", new AMQP.BasicProperties.Builder());
        channel.basicCancel(channel.basicConsume("replies", false, (tag, delivery) -> {}, tag -> {}));
    }

    private void fill(String queue, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
        publish("", queue, new AMQP.BasicProperties.Builder());
    }

    private void publish(String exchange, String key, AMQP.BasicProperties.Builder properties) throws Exception {
        for (int i = 0; i < 3; i++) {
            String id = "order-" + i;
            channel.basicPublish(
                    exchange,
                    key,
                    properties
                            .messageId(id)
                            .headers(Map.of("x-deduplication-header", id))
                            .build(),
                    id.getBytes(StandardCharsets.UTF_8));
        }
        channel.waitForConfirms(60_000);
    }

    private static void photograph(Operator operator, String name) throws IOException {
        for (int width : List.of(390, 1400)) {
            assertThat(operator.pictures(name, width))
                    .as("the width of %s", name)
                    .isLessThanOrEqualTo(width);
        }
    }
}
