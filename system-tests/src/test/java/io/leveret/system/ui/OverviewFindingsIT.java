package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Finds each way to lose or strand messages on the overview, silences two of them, and then kills the leaders' node. */
@Tag("browser")
class OverviewFindingsIT {
    private static final String DLX = "x-dead-letter-exchange";
    private static final String TTL = "x-message-ttl";

    private Cluster cluster;
    private Operator operator;
    private Channel channel;

    @AfterEach
    void stop() throws Exception {
        if (operator != null) {
            operator.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void theOverviewExplainsEachLossAndSilencesSurviveAFailover() throws Exception {
        cluster = Cluster.start("overview-findings", 3);
        cluster.policy(
                "all",
                "^(?!alone)",
                "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\",\"diagnosis-period\":2000,\"max-length\":40}");
        operator = new Operator(cluster);
        operator.logsIn();
        try (Connection connection = cluster.connect(3)) {
            channel = connection.createChannel();
            channel.confirmSelect();
            strandMessages();
            loseMessages();
            await().atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        channel.basicPublish("amq.topic", "misspelt", null, new byte[1]);
                        return cluster.get("/api/diagnoses")
                                .at("/discards/items/0/sustained")
                                .asBoolean(false);
                    });
        }

        readTheOverview();
        silence();
        publishUnroutableOnEachNode();
        assertUnroutable(6, List.of());
        await().until(() -> cluster.get("/api/diagnoses").at("/discards/items").values().stream()
                .anyMatch(item -> item.path("name").asString().equals("amq.direct")
                        && item.path("messages").asInt() == 6));
        failOver();
        assertUnroutable(3, List.of(cluster.nodeName(3)));
    }

    /** Publishes as many messages through each node as its number. */
    private void publishUnroutableOnEachNode() throws Exception {
        for (int node = 1; node <= 3; node++) {
            try (Connection connection = cluster.connect(node)) {
                Channel publisher = connection.createChannel();
                for (int i = 0; i < node; i++) {
                    publisher.basicPublish("amq.direct", "dropped", null, new byte[1]);
                    publisher.basicPublish("amq.direct", "returned", true, null, new byte[1]);
                }
                publisher.exchangeDeclarePassive("amq.direct");
            }
        }
    }

    private void assertUnroutable(int count, List<String> unknownNodes) throws Exception {
        JsonNode outcomes = cluster.get("/api/exchanges/%2F/amq.direct/outcomes");
        assertThat(outcomes.path("unroutable").asInt()).isEqualTo(count);
        assertThat(outcomes.path("returned").asInt()).isEqualTo(count);
        assertThat(outcomes.path("unknown_nodes").values())
                .map(JsonNode::asString)
                .isEqualTo(unknownNodes);
        // A dead node's samples of dropped messages remain, but not those of returned ones.
        assertThat(cluster.get("/api/exchanges/%2F/amq.direct/discards").path("discards"))
                .hasSize(6 + count);
    }

    private void fill(String queue, int count, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private void strandMessages() throws Exception {
        fill("alone", 0, Map.of());
        fill("batch", 10, Map.of());
        fill("forgotten", 5, Map.of());
        await().until(() ->
                cluster.api("PUT", "/api/queues/%2F/forgotten/pause", "").status() == 204);
        fill("blocked", 3, Map.of(TTL, 0, DLX, "absent", "x-dead-letter-strategy", "at-least-once"));
        Map<String, Object> expiring = Map.of(TTL, 86_400_000, DLX, "amq.fanout");
        fill("waiting", 3, expiring);
        fill("work", 1, expiring);
        CountDownLatch consumed = new CountDownLatch(1);
        String worker = channel.basicConsume("work", true, (tag, delivery) -> consumed.countDown(), tag -> {});
        await().until(() -> consumed.getCount() == 0);
        channel.basicCancel(worker);
        fill("work", 3, expiring);
    }

    private void loseMessages() throws Exception {
        fill("capped", 240, Map.of());
        fill("stale", 7, Map.of(TTL, 0));
        fill("rejecting", 1, Map.of());
        channel.basicReject(channel.basicGet("rejecting", false).getEnvelope().getDeliveryTag(), false);
        fill("poisoned", 1, Map.of("x-queue-type", "quorum", "x-delivery-limit", 0));
        channel.basicReject(channel.basicGet("poisoned", false).getEnvelope().getDeliveryTag(), true);
        fill("cycling", 2, Map.of(TTL, 0, DLX, ""));
        fill("orphaned", 4, Map.of(TTL, 0, DLX, "absent"));
        fill("full", 1, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        fill("spilling", 5, Map.of(TTL, 0, DLX, "", "x-dead-letter-routing-key", "full"));
    }

    private void readTheOverview() throws Exception {
        operator.opens("/");
        operator.reads("[data-kind=unroutable]", "amq.topic");
        operator.reads("[data-kind=queue_paused]", "forgotten", "without an end time");
        operator.reads("[data-kind=dead_letters_blocked]", "3 dead letters", "exchange 'absent'");
        checkLayout("findings");
        operator.clicks("Recent discards");
        Map.of(
                        "maxlen",
                        "max-length = 40 in policy 'all'",
                        "expired",
                        "x-message-ttl = 0",
                        "rejected",
                        "no dead-letter-exchange",
                        "delivery_limit",
                        "x-delivery-limit = 0",
                        "cycle",
                        DLX + " = ''",
                        "target_missing",
                        DLX + " = absent",
                        "target_full",
                        "Target queue full: full",
                        "unroutable",
                        "no alternate-exchange")
                .forEach((reason, setting) -> operator.reads("tr[data-reason=" + reason + "]", setting));
        checkLayout("findings-discards");
    }

    private void checkLayout(String name) throws Exception {
        for (int width : List.of(390, 1_400)) {
            assertThat(operator.pictures(name, width)).isLessThanOrEqualTo(width);
        }
    }

    private void silence() throws Exception {
        assertThat(cluster.ctl(2, "set_silence", "amq.topic", "unroutable", "--seconds", "3600")
                        .code())
                .isZero();
        operator.opens("/queues/%2F/batch");
        checkLayout("findings-queue");
        operator.clicks("This is expected");
        operator.enters("Duration", "permanently");
        operator.enters("Why is this expected?", "Runs at <b>night");
        checkLayout("findings-silence");
        operator.clicks("Silence it");
        operator.reads("#silences", "batch", "permanently", "Runs at <b>night", "amq.topic");
        operator.opens("/discards");
        assertThat(operator.reads("main", "capped")).doesNotContain("amq.topic");
        operator.opens("/exchanges/%2F/amq.topic");
        operator.reads("main", "Silenced until");
        await().untilAsserted(() -> assertThat(cluster.get("/api/timeline").toString())
                .contains("silence no_consumer for", "silence unroutable for"));
    }

    private void failOver() throws Exception {
        for (String queue : List.of("work", "batch", "alone")) {
            Leaders.ensureOn(cluster, queue, 3);
        }
        cluster.kill(3);
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(cluster.ctl(1, "list_diagnoses", "name", "diagnosis")
                                .out())
                        .contains("work\tno consumer for at least", "alone\tdown: it waits for " + cluster.nodeName(3))
                        .doesNotContain("batch", "waiting"));
        operator.opens("/");
        operator.reads("[data-kind=queue_down]", "alone");
        operator.clicks("2 silences");
        operator.clicks("End silence");
        operator.reads("main", "is reported again for batch");
        await().until(() -> cluster.get("/api/queues/%2F/batch").has("diagnosis"));
        assertThat(cluster.ctl(1, "clear_silence", "amq.topic", "unroutable").code())
                .isZero();
        assertThat(cluster.get("/api/silences")).isEmpty();
    }
}
