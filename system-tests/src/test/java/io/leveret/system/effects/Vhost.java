package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.BrokerCluster.Answer;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;

/** A real vhost with an AMQP connection. Closing it deletes the vhost. Thread-safe. */
final class Vhost implements AutoCloseable {
    private final Cluster cluster;
    private final String name;
    private final Connection connection;

    /** Creates the topology's vhost and objects, and connects to the node. */
    Vhost(Cluster cluster, Topology topology, int node) throws Exception {
        this.cluster = cluster;
        this.name = topology.vhost();
        call("PUT", "/api/vhosts/" + name, "{}");
        call("PUT", path("permissions", "guest"), Map.of("configure", ".*", "write", ".*", "read", ".*"));
        call("POST", path("definitions"), topology.toFile());
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(node));
        factory.setPort(cluster.amqpPort(node));
        factory.setVirtualHost(name);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(BrokerCluster.HANDSHAKE_MILLIS);
        this.connection = factory.newConnection();
    }

    static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10));
    }

    String name() {
        return name;
    }

    Channel openChannel() throws IOException {
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        return channel;
    }

    /** Returns the API path {@code /api/COLLECTION/VHOST/SEGMENTS}. */
    String path(String collection, String... segments) {
        return "/api/" + collection + "/" + name + (segments.length == 0 ? "" : "/" + String.join("/", segments));
    }

    JsonNode get(String path) throws Exception {
        return cluster.get(path);
    }

    /** Sends a request that must succeed. A body that is not a string is converted to JSON. */
    JsonNode call(String method, String path, Object body) throws IOException, InterruptedException {
        Answer response =
                cluster.api(method, path, body instanceof String text ? text : Topology.JSON.writeValueAsString(body));
        assertThat(response.status())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return response.json();
    }

    List<String> listNames(String collection) throws Exception {
        return get(path(collection) + "?disable_stats=true")
                .valueStream()
                .map(object -> object.path("name").asString())
                .filter(each -> !each.isEmpty() && !each.startsWith("amq."))
                .toList();
    }

    @Override
    public void close() throws IOException {
        connection.abort();
        try {
            call("DELETE", "/api/vhosts/" + name, "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while deleting " + name, e);
        }
    }
}
