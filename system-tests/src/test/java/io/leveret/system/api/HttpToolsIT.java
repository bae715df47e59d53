package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.http.client.Client;
import com.rabbitmq.http.client.ClientParameters;
import com.rabbitmq.http.client.GetAckMode;
import com.rabbitmq.http.client.GetEncoding;
import com.rabbitmq.http.client.domain.ExchangeInfo;
import com.rabbitmq.http.client.domain.OutboundMessage;
import com.rabbitmq.http.client.domain.PolicyInfo;
import com.rabbitmq.http.client.domain.QueryParameters;
import com.rabbitmq.http.client.domain.QueueInfo;
import com.rabbitmq.http.client.domain.UserPermissions;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What monitoring tools read from the HTTP API, and RabbitMQ's HTTP client for Java, unchanged. */
@Tag("tools")
@OnSharedCluster
class HttpToolsIT {
    private static final String QUEUE = "watched";

    private static Cluster cluster;
    private static Connection first;
    private static Connection second;
    private static Client client;

    /** Clients of two nodes publish three messages each, and take one. */
    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.shared();
        client = new Client(new ClientParameters()
                .url(cluster.adminUrl() + "/api/")
                .username("guest")
                .password("guest"));
        first = cluster.connect(1);
        second = cluster.connect(2);
        for (Connection each : List.of(first, second)) {
            Channel channel = each.createChannel();
            channel.confirmSelect();
            for (String queue : List.of(QUEUE, "other")) {
                channel.queueDeclare(queue, true, false, false, null);
                channel.queueBind(queue, "amq.direct", QUEUE);
            }
            for (String exchange : List.of("amq.direct", "", "amq.direct")) {
                channel.basicPublish(exchange, QUEUE, MessageProperties.PERSISTENT_BASIC, new byte[100_000]);
            }
            channel.waitForConfirmsOrDie(60_000);
            channel.basicGet(QUEUE, false);
            channel.basicConsume("other", (tag, message) -> {}, tag -> {});
        }
    }

    @AfterAll
    static void stop() {
        first.abort();
        second.abort();
    }

    @Test
    void aQueueTellsWhereItsMessagesComeFromAndGoTo() {
        Awaitility.await().untilAsserted(() -> {
            JsonNode queue = cluster.get("/api/queues/%2F/" + QUEUE);
            assertThat(queue.path("incoming").values())
                    .map(each -> each.at("/exchange/name").asString() + "=" + each.at("/stats/publish"))
                    .containsExactlyInAnyOrder("amq.direct=4", "=2");
            assertThat(queue.path("deliveries").values())
                    .map(each -> each.at("/channel_details/node").asString() + "=" + each.at("/stats/get"))
                    .containsExactlyInAnyOrder(Cluster.name(1) + "=1", Cluster.name(2) + "=1");
        });
    }

    @Test
    void aNodeHasTheFieldsThatExportersRead() throws Exception {
        JsonNode node = cluster.get("/api/nodes/" + Cluster.name(cluster.leader(QUEUE)) + "?memory=true");
        for (String figure : List.of(
                "fd_used",
                "sockets_used",
                "proc_used",
                "io_write_count",
                "io_write_bytes",
                "io_write_avg_time",
                "io_sync_count",
                "io_sync_avg_time")) {
            assertThat(node.path(figure).asDouble(0)).as(figure).isPositive();
            assertThat(node.path(figure + "_details").has("rate")).as(figure).isTrue();
        }
        assertThat(node.propertyNames())
                .contains("io_read_avg_time", "io_seek_count")
                .doesNotContain("io_times");
        assertThat(node.path("enabled_plugins").toString()).contains("rabbitmq_management");
        assertThat(node.path("applications").findValuesAsString("name")).contains("rabbit", "leveret");
        assertThat(node.at("/memory/queue_procs").asLong(0)).isGreaterThanOrEqualTo(400_000);
        assertThat(node.path("memory").propertyNames()).contains("connection_readers", "mnesia");
    }

    @Test
    void nagiosChecksTheCluster() throws Exception {
        for (String name : List.of("aliveness", "overview", "objects", "connections")) {
            Nagios.check(cluster, Nagios.OK, name);
        }
        assertThat(Nagios.check(cluster, Nagios.CRITICAL, "queue", "--queue=" + QUEUE, "--critical=5,-1,-1,-1"))
                .contains("messages=6", "messages_unacknowledged=2");
    }

    @Test
    void theJavaClientReadsTheCluster() {
        assertThat(client.getOverview().getQueueTotals().getMessages()).isPositive();
        assertThat(client.whoAmI().getName()).isEqualTo("guest");
        assertThat(client.getNodes()).hasSize(3);
        assertThat(client.getNode(Cluster.name(2)).getErlangApps()).isNotEmpty();
        assertThat(client.getConnections()).hasSizeGreaterThanOrEqualTo(2);
        assertThat(client.getChannels()).hasSizeGreaterThanOrEqualTo(2);
        assertThat(client.getConsumers("/")).hasSize(2);
        assertThat(client.getQueue("/", QUEUE).getMessagesReady()).isEqualTo(4);
        assertThat(client.getQueues(
                                new QueryParameters().pagination().pageSize(1).query())
                        .getItemsAsList())
                .hasSize(1);
        assertThat(client.getExchange("/", "amq.direct").getType()).isEqualTo("direct");
        assertThat(client.getVhosts()).isNotEmpty();
        assertThat(client.getDefinitions().getQueues()).isNotEmpty();
        assertThat(client.getQueue("/", "absent")).isNull();
    }

    @Test
    void theJavaClientSetsUpAVirtualHost() {
        client.createVhost("java");
        client.createUser("java", "secret".toCharArray(), List.of("monitoring"));
        try {
            client.updatePermissions("java", "java", new UserPermissions(".*", ".*", ".*"));
            client.limitMaxNumberOfQueues("java", 9);
            client.declarePolicy("java", "ha", new PolicyInfo("^q", 1, "queues", Map.of("ha-mode", "all")));
            client.declareExchange("java", "x", new ExchangeInfo("topic", true, false));
            client.declareQueue("java", "q", new QueueInfo(true, false, false));
            client.bindQueue("java", "q", "x", "a.#");
            assertThat(client.publish("java", "x", "a.b", new OutboundMessage().payload("hello")))
                    .isTrue();
            assertThat(client.get("java", "q", 1, GetAckMode.ACK_REQUEUE_FALSE, GetEncoding.AUTO)
                            .get(0)
                            .getPayload())
                    .isEqualTo("hello");
            assertThat(client.getQueue("java", "q").getPolicy()).isEqualTo("ha");
            assertThat(client.getUser("java").getTags()).containsExactly("monitoring");
            assertThat(client.getPermissionsOf("java")).hasSize(1);
            assertThat(client.getVhostLimits("java").getMaxQueues()).isEqualTo(9);
            client.unbindQueue("java", "q", "x", "a.#");
            assertThat(client.getQueueBindingsBetween("java", "x", "q")).isEmpty();
        } finally {
            client.deleteUser("java");
            client.deleteVhost("java");
        }
    }
}
