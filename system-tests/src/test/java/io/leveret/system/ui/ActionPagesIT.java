package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Does an operator's chores with a real browser and a real cluster. The screenshots are in {@code target/screenshots}. */
@Tag("browser")
@OnSharedCluster
class ActionPagesIT {
    private static Cluster cluster;
    private static Operator operator;

    @BeforeAll
    static void logIn() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("chores", "^chore", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        operator = new Operator(cluster);
        operator.logsIn();
    }

    @AfterAll
    static void quit() {
        if (operator != null) {
            operator.close();
        }
    }

    @Test
    void deadLettersReturnToTheQueuesThatRejectedThem() throws Exception {
        try (Connection connection = cluster.connect(2)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("chore.dead", true, false, false, Map.of());
            List<String> queues = List.of("chore.billing", "chore.mail", "chore.audit");
            for (String each : queues) {
                channel.queueDeclare(
                        each,
                        true,
                        false,
                        false,
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "chore.dead"));
                channel.queueBind(each, "amq.fanout", "");
            }
            channel.basicPublish("", "chore.dead", null, "never died".getBytes(StandardCharsets.UTF_8));
            for (int i = 0; i < 3; i++) {
                channel.basicPublish("amq.fanout", "order.paid", null, ("order " + i).getBytes(StandardCharsets.UTF_8));
            }
            channel.waitForConfirmsOrDie(60_000);
            for (String each : List.of("chore.billing", "chore.billing", "chore.mail")) {
                channel.basicReject(channel.basicGet(each, false).getEnvelope().getDeliveryTag(), false);
            }
            Awaitility.await().until(() -> channel.messageCount("chore.dead") == 4);

            operator.opens("/queues/%2F/chore.dead");
            operator.clicks("Watch messages");
            operator.reads("main", "order 1", "x-death");
            operator.picture("action-tail");
            operator.clicks("chore.dead");
            operator.clicks("Move or requeue messages");
            operator.clicks("Requeue dead letters");
            operator.reads(
                    "main",
                    "done, some stay",
                    "3 of 4 messages moved",
                    "2 to chore.billing",
                    "1 to chore.mail",
                    "1 left here, because no x-death");
            operator.picture("action-requeue");

            for (String each : queues) {
                assertThat(channel.messageCount(each)).as(each).isEqualTo(3);
            }
            assertThat(channel.messageCount("chore.dead")).isOne();
            operator.opens("/timeline");
            operator.reads("main", "Requeued dead letters of queue chore.dead");
        }
    }

    @Test
    void aLeaderMovesToANodeAndLeavesWhenThatIsDrained() throws Exception {
        String queue = "/api/queues/%2F/chore.led";
        cluster.api("PUT", queue, "{\"durable\":true,\"node\":\"rabbit1@localhost\"}");
        cluster.awaitInSync("chore.led", 2);
        operator.opens("/queues/%2F/chore.led");
        operator.clicks("Move leader here");
        operator.reads("main", "leads the queue now");
        String leader = cluster.get(queue).path("node").asString();
        assertThat(leader).isIn(Cluster.name(2), Cluster.name(3));
        operator.picture("action-leader");
        try {
            operator.opens("/maintenance?drain=" + leader);
            operator.reads("main", "This closes");
            operator.picture("action-drain");
            operator.clicks("Drain node");
            operator.reads("main", "is being drained");
            Awaitility.await()
                    .untilAsserted(
                            () -> assertThat(cluster.api("PUT", queue + "/leader", "{\"node\":\"" + leader + "\"}")
                                            .body())
                                    .contains("it is drained"));
            assertThat(cluster.get("/api/nodes/" + leader).path("being_drained").asBoolean())
                    .isTrue();
            operator.reads("#health", leader + " is in maintenance mode");
            operator.clicks("Revive");
            operator.reads("main", "accepts clients again");
            cluster.awaitUsable(Cluster.number(leader));
        } finally {
            cluster.api("DELETE", "/api/nodes/" + leader + "/maintenance", "");
        }
        assertThat(cluster.api("DELETE", "/api/reset", "").status()).isEqualTo(204);
        operator.clicks("Feature flags");
        operator.reads("main", "queue_backup");
        operator.picture("action-flags");
    }

    @Test
    void theOverviewTellsOfAShovelThatIsDownAndEditRepairsIt() throws Exception {
        String shovel = "/api/parameters/shovel/%2F/chore";
        try {
            String value = """
                    {"value":{"src-uri":"amqp://127.0.0.1:%d/typo","src-queue":"chore.from","dest-uri":"amqp://","dest-queue":"chore.to"}}""";
            assertThat(cluster.api("PUT", shovel, value.formatted(cluster.amqpPort(1)))
                            .status())
                    .isEqualTo(201);
            operator.opens("/");
            operator.reads("[data-kind=bridge_down]", "chore");
            operator.picture("action-shovel-down");
            operator.clicks("Repair it");
            operator.reads("main", "NOT_ALLOWED", "typo");
            operator.clicks("Edit");
            operator.reads("main", "Edit shovel chore");
            operator.enters("Source URI", "amqp://");
            operator.enters("Prefetch count", "7");
            operator.picture("action-shovel-edit");
            operator.clicks("Save shovel");

            Awaitility.await().untilAsserted(() -> {
                assertThat(cluster.get(shovel).at("/value/src-prefetch-count").asInt(0))
                        .isEqualTo(7);
                assertThat(cluster.get("/api/shovels").findValuesAsString("state"))
                        .contains("running");
            });
        } finally {
            cluster.api("DELETE", shovel, "");
        }
    }

    @Test
    void aTraceShowsAMessageThatNoQueueGets() throws Exception {
        try {
            operator.opens("/tracing");
            operator.clicks("Start tracing");
            operator.reads("main", "Tracing is on");
            operator.picture("action-tracing");
            cluster.api(
                    "POST",
                    "/api/exchanges/%2F/amq.direct/publish",
                    "{\"routing_key\":\"typo\",\"payload\":\"astray\",\"payload_encoding\":\"string\",\"properties\":{}}");
            operator.clicks("Watch");
            operator.reads("main", "publish.amq.direct", "astray");
            operator.opens("/tracing");
            operator.clicks("Stop tracing");
            operator.reads("main", "Tracing is off.");
        } finally {
            cluster.api("PUT", "/api/vhosts/%2F", "{\"tracing\":false}");
        }
    }
}
