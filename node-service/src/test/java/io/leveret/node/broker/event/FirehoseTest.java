package io.leveret.node.broker.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class FirehoseTest {
    private final BlockingQueue<Delivery> traces = new LinkedBlockingQueue<>();

    private Map<String, String> next(String routingKey) throws InterruptedException {
        Delivery trace = traces.poll(60, TimeUnit.SECONDS);
        assertThat(trace).isNotNull();
        assertThat(trace.getEnvelope().getRoutingKey()).isEqualTo(routingKey);
        assertThat(trace.getBody()).asString().isEqualTo("body");
        Map<String, String> headers = new TreeMap<>();
        trace.getProperties().getHeaders().forEach((name, value) -> headers.put(name, String.valueOf(value)));
        assertThat(headers.remove("connection")).startsWith("127.0.0.1:");
        assertThat(headers.remove("node")).contains("@");
        return headers;
    }

    private static Map<String, Object> nested(int depth) {
        return Map.of("a", depth == 1 ? 1 : nested(depth - 1));
    }

    @Test
    void tracingCopiesWhatIsPublishedAndDelivered(@TempDir Path directory) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        try (ControlFixture node = new ControlFixture(directory)) {
            factory.setPort(node.amqpPort);
            try (Connection connection = factory.newConnection()) {
                Channel watcher = connection.createChannel();
                watcher.queueDeclare("traces", false, false, false, Map.of());
                watcher.queueBind("traces", "amq.rabbitmq.trace", "#");
                watcher.basicConsume("traces", true, (tag, delivery) -> traces.add(delivery), tag -> {});
                Channel channel = connection.createChannel();
                channel.queueDeclare("q", false, false, false, Map.of());
                channel.basicPublish("", "q", null, "not traced".getBytes());
                assertThat(channel.basicGet("q", true)).isNotNull();
                ControlFixture.expect(204, node.ask("PUT", "/vhosts/%2F", "{\"tracing\":true}"));
                ControlFixture.expect(200, "\"tracing\":true", node.get("/vhosts/%2F"));
                assertThat(node.get("/parameters").body()).isEqualTo("[]");
                AMQP.BasicProperties properties =
                        new AMQP.BasicProperties.Builder().appId("a").build();
                channel.basicPublish("", "q", properties, "body".getBytes());
                Map<String, String> published = next("publish.");
                assertThat(published.remove("routed_queues")).isEqualTo("[q]");
                assertThat(channel.basicGet("q", true)).isNotNull();
                Map<String, String> delivered = next("deliver.q");
                assertThat(delivered.remove("redelivered")).isEqualTo("0");
                assertThat(delivered)
                        .isEqualTo(published)
                        .isEqualTo(Map.of(
                                "exchange_name", "",
                                "routing_keys", "[q]",
                                "properties", "{app_id=a}",
                                "vhost", "/",
                                "channel", "2",
                                "user", "guest"));
                String longest = "x".repeat(255);
                channel.exchangeDeclare(longest, "fanout");
                channel.basicPublish(longest, "", null, "body".getBytes());
                assertThat(next(("publish." + longest).substring(0, 255))).containsEntry("exchange_name", longest);
                channel.basicPublish(
                        longest,
                        "",
                        properties
                                .builder()
                                .headers(nested(FieldTableCodec.MAX_DEPTH))
                                .build(),
                        "body".getBytes());
                assertThat(next(("publish." + longest).substring(0, 255))).containsEntry("properties", "{}");
                ControlFixture.expect(204, node.ask("PUT", "/vhosts/%2F", "{\"tracing\":false}"));
                channel.basicPublish("", "q", null, "not traced".getBytes());
                assertThat(channel.basicGet("q", true)).isNotNull();
                assertThat(traces).isEmpty();
            }
        }
    }

    @Test
    void durableQueuesGetTheDefaultTypeOfTheirVhost(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            ControlFixture.expect(204, node.ask("PUT", "/vhosts/%2F", "{\"default_queue_type\":\"quorum\"}"));
            ControlFixture.expect(
                    400,
                    "must be classic or quorum",
                    node.ask("PUT", "/vhosts/%2F", "{\"default_queue_type\":\"stream\"}"));
            for (String each : List.of("{\"durable\":true}", "{\"durable\":true}")) {
                assertThat(node.ask("PUT", "/queues/%2F/durable", each)
                                .response()
                                .statusCode())
                        .isIn(201, 204);
            }
            ControlFixture.expect(201, node.ask("PUT", "/queues/%2F/transient", "{}"));
            ControlFixture.expect(200, "\"type\":\"quorum\"", node.get("/queues/%2F/durable"));
            ControlFixture.expect(200, "\"type\":\"classic\"", node.get("/queues/%2F/transient"));
            ControlFixture.expect(200, "\"default_queue_type\":\"quorum\"", node.get("/definitions"));
        }
    }
}
