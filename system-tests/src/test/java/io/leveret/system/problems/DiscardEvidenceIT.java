package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ConsoleSession;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Recent discards outlive the leader, the node and the processes that have counted them, and count only once. */
class DiscardEvidenceIT {
    private static final String ORDERS = "queue orders maxlen";
    private static final String UNROUTABLE = "exchange amq.direct unroutable";
    private static final String IN_OTHER_VHOST = "exchange amq.fanout unroutable";

    private final Map<String, Long> expected = new TreeMap<>();
    private Cluster cluster;

    @AfterEach
    void stop() throws InterruptedException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void surviveAMoveAFailoverAndRestarts() throws Exception {
        cluster = Cluster.start("discard-evidence", 3);
        declareOrders();
        discard(1, 30);
        discardInOtherVhost();
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("unused", true, false, false, Map.of("x-expires", 2_000));
            publish(channel, "", "unused", 4);
            channel.queueDeclare("cache", false, false, false, Map.of("x-max-length", 0));
            publish(channel, "", "cache", 2);
        }
        expected.putAll(Map.of("deleted_queue unused queue_expired", 4L, "queue cache maxlen", 2L));
        awaitExpected(1, 2, 3);

        Leaders.ensureOn(cluster, "orders", 2);
        awaitSamples(3);
        assertThat(new ConsoleSession(cluster.adminUrl())
                        .get("/queues/%2F/orders")
                        .html())
                .contains("batch-of-30");
        discard(2, 5);
        Leaders.ensureOn(cluster, "orders", 1);
        discard(1, 2);
        awaitExpected(1, 2, 3);

        cluster.kill(1);
        expected.put("deleted_queue cache maxlen", expected.remove("queue cache maxlen"));
        awaitExpected(2, 3);
        awaitSamples(2);

        acknowledge();
        restartWithoutTheFirstNode();

        // The first node still has the former vhost's discards on its disk.
        cluster.ctlOrFail(2, "delete_vhost", "shop");
        cluster.ctlOrFail(2, "add_vhost", "shop");
        expected.remove(IN_OTHER_VHOST);
        cluster.restart(1);
        awaitExpected(1, 2, 3);

        for (int node = 1; node <= 3; node++) {
            cluster.kill(node);
        }
        Files.writeString(cluster.data(3).resolve("metadata/discards"), "corrupt");
        cluster.startTheDead();
        awaitExpected(1, 2, 3);
        awaitSamples(1);
    }

    private void acknowledge() throws Exception {
        assertThat(cluster.ctl(2, "acknowledge_discards", "--reason", "typo", "orders")
                        .err())
                .contains("must be one of");
        assertThat(cluster.ctl(2, "acknowledge_discards", "--reason", "expired", "orders")
                        .err())
                .contains("has no recent discards");
        cluster.ctlOrFail(2, "acknowledge_discards", "cache");
        cluster.ctlOrFail(3, "acknowledge_discards", "--exchange", "amq.direct");
        expected.remove("deleted_queue cache maxlen");
        expected.remove(UNROUTABLE);
        awaitExpected(2, 3);
        assertThat(cluster.ctlOrFail(3, "timeline", "--kind", "queue")).contains("the discards of", "cache");
    }

    /** Stops the nodes right after a discard, which only the last write of the file can have saved. */
    private void restartWithoutTheFirstNode() throws Exception {
        discard(3, 1);
        cluster.stop(3);
        cluster.stop(2);
        cluster.launch(2);
        cluster.restart(3);
        cluster.awaitUsable(2);
        awaitExpected(2, 3);
    }

    @Test
    void lossesThatNobodyCountedAreListedAndAcknowledgedTogether() throws Exception {
        cluster = Cluster.start("discard-uncounted", 3);
        cluster.policy("local", ".", "{\"queue-master-locator\":\"client-local\"}");
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("durable", true, false, false, Map.of());
            channel.queueDeclare("transient", false, false, false, Map.of());
            channel.queueDeclare("replies", false, false, true, Map.of());
        }
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            for (String queue : List.of("purged-1", "purged-2")) {
                channel.queueDeclare(queue, true, false, false, Map.of("x-max-length", 1));
                publish(channel, "", queue, 2);
                channel.queuePurge(queue);
            }
        }
        cluster.kill(3);
        awaitObjects(1, "messages_lost", "transient warning");
        cluster.ctlOrFail(1, "forget_cluster_node", "--force", cluster.nodeName(3));
        awaitObjects(2, "messages_lost", "durable critical", "transient warning");
        assertThat(problem(2, "messages_lost").path("evidence").asString()).contains("an unknown number of messages");
        assertThat(problem(2, "messages_lost").at("/next_step/command").asString())
                .isEqualTo("leveretctl acknowledge_discards --all --kind messages_lost");

        assertThat(cluster.ctl(2, "acknowledge_discards").err()).contains("--all");
        cluster.ctlOrFail(2, "acknowledge_discards", "--all", "--kind", "messages_lost");
        awaitObjects(1, "messages_lost");
        awaitObjects(1, "messages_removed", "purged-1 info", "purged-2 info");
        ConsoleSession browser = new ConsoleSession(cluster.adminUrl());
        browser.post(
                "/discards/acknowledge",
                browser.get("/problems?kind=messages_removed")
                        .hiddenFields("/discards/acknowledge", "Acknowledge all"));
        awaitObjects(1, "messages_removed");

        cluster.kill(1);
        cluster.restart(1);
        awaitObjects(1, "recent_discards", "purged-1 info", "purged-2 info");
        awaitObjects(1, "messages_lost");
    }

    @Test
    void aSingleNodeReportsTheQueuesThatItsCrashHasLost() throws Exception {
        cluster = Cluster.start("discard-crash", 1);
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare("crashed", false, false, false, Map.of());
        }
        cluster.kill(1);
        cluster.restart(1);
        awaitObjects(1, "messages_lost", "crashed warning");

        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare("empty", false, false, false, Map.of());
        }
        cluster.stop(1);
        Files.delete(cluster.data(1).resolve("metadata/discards"));
        cluster.restart(1);
        // Neither the clean stop nor the replay of the crash is a new loss.
        awaitObjects(1, "messages_lost");
    }

    private JsonNode problem(int node, String kind) throws Exception {
        return new ControlApi(cluster)
                .send(node, "POST", "/problem-list", "{'limit':100,'kinds':['" + kind + "']}")
                .json()
                .at("/problems/0");
    }

    private void awaitObjects(int node, String kind, String... namesAndSeverities) {
        await().ignoreException(IOException.class)
                .untilAsserted(
                        () -> assertThat(problem(node, kind).path("objects").values())
                                .map(object -> object.path("name").asString() + " "
                                        + object.path("severity").asString())
                                .containsExactlyInAnyOrder(namesAndSeverities));
    }

    @Test
    void countOnceWithNodesOfTheLastRelease() throws Exception {
        cluster = Cluster.startFrom(Release.last().build(), "discard-upgrade", 3);
        cluster.useProgramsOf(BrokerCluster.HOME);
        for (int node = 2; node <= 3; node++) {
            cluster.stop(node);
            cluster.restart(node);
        }
        declareOrders();
        Leaders.ensureOn(cluster, "orders", 2);
        for (int node = 1; node <= 3; node++) {
            discard(node, node);
        }
        awaitExpected(1, 2, 3);
    }

    private void declareOrders() throws Exception {
        cluster.policy("all", "^orders", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\",\"max-length\":0}");
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare("orders", true, false, false, Map.of());
        }
        cluster.awaitInSync("orders", 2);
        Leaders.ensureOn(cluster, "orders", 1);
    }

    private void discard(int node, int count) throws Exception {
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            publish(channel, "", "orders", count);
            publish(channel, "amq.direct", "misspelt", count);
        }
        expected.merge(ORDERS, (long) count, Long::sum);
        expected.merge(UNROUTABLE, (long) count, Long::sum);
    }

    private void discardInOtherVhost() throws Exception {
        cluster.api("PUT", "/api/vhosts/shop", "{}");
        cluster.ctlOrFail(1, "set_permissions", "-p", "shop", "guest", ".*", ".*", ".*");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(1));
        factory.setPort(cluster.amqpPort(1));
        factory.setVirtualHost("shop");
        try (Connection connection = factory.newConnection()) {
            publish(connection.createChannel(), "amq.fanout", "", 3);
        }
        expected.put(IN_OTHER_VHOST, 3L);
    }

    private static void publish(Channel channel, String exchange, String key, int count) throws Exception {
        channel.confirmSelect();
        for (int i = 1; i <= count; i++) {
            AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                    .deliveryMode(2)
                    .messageId("batch-of-" + count)
                    .build();
            channel.basicPublish(exchange, key, properties, new byte[1]);
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private void awaitSamples(int node) {
        await().untilAsserted(() -> assertThat(
                        cluster.ctl(node, "list_discards", "orders").out())
                .contains("batch-of-30", "max-length = 0 in policy 'all'"));
        await().untilAsserted(() -> assertThat(cluster.ctl(node, "list_discards", "--exchange", "amq.direct")
                        .out())
                .contains("batch-of-30"));
    }

    private void awaitExpected(int... nodes) {
        for (int node : nodes) {
            await().ignoreException(IOException.class)
                    .untilAsserted(
                            () -> assertThat(discards(node)).as("node %d", node).isEqualTo(expected));
        }
    }

    private Map<String, Long> discards(int node) throws Exception {
        Map<String, Long> counts = new TreeMap<>();
        JsonNode list = new ControlApi(cluster)
                .send(node, "POST", "/queue-list/diagnoses", "{'limit':100}")
                .json();
        for (JsonNode item : list.at("/discards/items")) {
            String key = String.join(
                    " ",
                    item.path("type").asString(),
                    item.path("name").asString(),
                    item.path("reason").asString());
            counts.put(key, item.path("messages").asLong());
        }
        return counts;
    }
}
