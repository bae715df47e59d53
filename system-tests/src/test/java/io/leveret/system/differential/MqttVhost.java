package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/** A temporary vhost for an MQTT comparison, as seen through AMQP and the HTTP API. Not thread-safe. */
final class MqttVhost implements AutoCloseable {
    private static final String EXCHANGE = "amq.topic";
    private static final String TAP = "tap";

    private final BrokerCluster cluster;
    private final String name = UUID.randomUUID().toString();
    private final Connection connection;
    private final Channel channel;

    /** The user {@code limited} may use the topics that start with {@code a} or its client id. */
    MqttVhost(BrokerCluster cluster) throws Exception {
        this.cluster = cluster;
        put("vhosts/" + name, "{}");
        put("users/limited", "{'password':'limited','tags':''}");
        for (String user : List.of("guest", "limited")) {
            put("permissions/" + name + "/" + user, "{'configure':'.*','write':'.*','read':'.*'}");
        }
        put(
                "topic-permissions/" + name + "/limited",
                "{'exchange':'amq.topic','write':'^(sync|a|{client_id})','read':'^(sync|a|{client_id})'}");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(1));
        factory.setPort(cluster.amqpPort(1));
        factory.setVirtualHost(name);
        factory.setHandshakeTimeout(BrokerCluster.HANDSHAKE_MILLIS);
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.confirmSelect();
        channel.queueDeclare(TAP, false, false, false, null);
    }

    private void put(String path, String body) throws Exception {
        BrokerCluster.Answer response = cluster.api("PUT", "/api/" + path, body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isLessThan(300);
    }

    String name() {
        return name;
    }

    /** Selects the messages that {@link #drainTap} returns. */
    void tap(String key) throws IOException {
        channel.queueBind(TAP, EXCHANGE, key);
    }

    void bindFullQueue(String key) throws IOException {
        channel.queueDeclare("full", false, false, false, Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        channel.queueBind("full", EXCHANGE, key);
    }

    void publish(String key, String body, List<String> features) throws Exception {
        AMQP.BasicProperties.Builder properties = new AMQP.BasicProperties.Builder();
        Map<String, Object> headers = new TreeMap<>();
        for (String feature : features) {
            switch (feature) {
                case "transient" -> properties.deliveryMode(1);
                case "persistent" -> properties.deliveryMode(2);
                case "content-type" -> properties.contentType("text/plain");
                case "correlation" -> properties.correlationId("request-é");
                case "expiration" -> properties.expiration("5000000");
                case "timestamp" -> properties.timestamp(new Date());
                case "unmapped" ->
                    properties.messageId("id").replyTo("queue").priority(3).appId("app");
                case "reply-topic" -> headers.put("x-reply-to-topic", "a.reply");
                case "scalars" ->
                    headers.putAll(
                            Map.of("text", "é", "int", -7, "long", 1L << 40, "flag", true, "time", new Date(5_000)));
                case "float" -> headers.put("float", 1.5);
                case "nested" -> headers.putAll(Map.of("list", List.of(1), "table", Map.of("k", "v")));
                case "x-header" -> headers.put("x-trace", "t");
                default -> throw new IllegalArgumentException(feature);
            }
        }
        channel.basicPublish(
                EXCHANGE,
                key,
                properties.headers(headers.isEmpty() ? null : headers).build(),
                body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    List<String> drainTap() throws IOException {
        List<String> lines = new ArrayList<>();
        for (GetResponse message = channel.basicGet(TAP, true);
                message != null;
                message = channel.basicGet(TAP, true)) {
            AMQP.BasicProperties properties = message.getProps();
            StringBuilder line = new StringBuilder("amqp "
                    + message.getEnvelope().getRoutingKey() + " '" + new String(message.getBody(), UTF_8) + "' ");
            properties.builder().headers(null).timestamp(null).build().appendPropertyDebugStringTo(line);
            line.append(properties.getTimestamp() == null ? "" : " timestamp");
            if (properties.getHeaders() != null) {
                new TreeMap<>(properties.getHeaders())
                        .forEach((key, value) -> line.append(' ').append((key + "=" + value).replace(" ", "")));
            }
            lines.add(line.toString().replaceAll("[\\w-]+=null(, )?", ""));
        }
        return lines;
    }

    List<String> topology() throws Exception {
        List<String> lines = new ArrayList<>();
        for (JsonNode queue : cluster.get("/api/queues/" + name + "?disable_stats=true")) {
            lines.add("queue " + queue.path("name").asString() + " exclusive=" + queue.path("exclusive") + " durable="
                    + queue.path("durable") + " auto-delete=" + queue.path("auto_delete") + arguments(queue));
        }
        for (JsonNode binding : cluster.get("/api/exchanges/" + name + "/" + EXCHANGE + "/bindings/source")) {
            lines.add("binding " + binding.path("destination").asString() + " "
                    + binding.path("routing_key").asString() + arguments(binding));
        }
        return lines;
    }

    private static String arguments(JsonNode object) {
        return object.path("arguments")
                .propertyStream()
                .map(entry -> " " + entry)
                .sorted()
                .reduce("", String::concat);
    }

    /** Waits until the queues of a closed connection are deleted, or have no consumer. */
    void awaitRelease(String clientId) {
        String prefix = "mqtt-subscription-" + clientId;
        await("release of " + prefix)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> isReleased(prefix + "qos0") && isReleased(prefix + "qos1"));
    }

    private boolean isReleased(String queue) throws IOException {
        Channel probe = connection.createChannel();
        try {
            return probe.queueDeclarePassive(queue).getConsumerCount() == 0;
        } catch (IOException e) {
            return ((AMQP.Channel.Close) ((ShutdownSignalException) e.getCause()).getReason()).getReplyCode()
                    == AMQP.NOT_FOUND;
        } finally {
            probe.abort();
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        connection.abort();
        cluster.api("DELETE", "/api/vhosts/" + name, "");
    }
}
