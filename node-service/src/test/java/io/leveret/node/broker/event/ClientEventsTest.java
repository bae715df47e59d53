package io.leveret.node.broker.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.PossibleAuthenticationFailureException;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClientEventsTest {
    private final BlockingQueue<Delivery> events = new LinkedBlockingQueue<>();

    private Map<String, String> next(String kind) throws InterruptedException {
        Delivery event = events.poll(60, TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        assertThat(event.getEnvelope().getRoutingKey()).isEqualTo(kind);
        assertThat(event.getBody()).isEmpty();
        Map<String, String> headers = new TreeMap<>();
        event.getProperties().getHeaders().forEach((name, value) -> headers.put(name, String.valueOf(value)));
        return headers;
    }

    @Test
    void loginsConnectionsChannelsAndConsumersCauseEvents(@TempDir Path directory) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        try (ControlFixture node = new ControlFixture(directory)) {
            factory.setPort(node.amqpPort);
            try (Connection watching = factory.newConnection()) {
                Channel watcher = watching.createChannel();
                watcher.queueDeclare("events", false, false, false, Map.of());
                watcher.queueDeclare("work", false, false, false, Map.of());
                watcher.basicConsume("events", true, (tag, delivery) -> events.add(delivery), tag -> {});
                watcher.queueBind("events", "amq.rabbitmq.event", "#");

                Connection connection = factory.newConnection("worker");
                assertThat(next("user.authentication.success"))
                        .containsEntry("name", "guest")
                        .containsEntry("peer_host", "{127,0,0,1}")
                        .doesNotContainKey("error");
                Map<String, String> opened = next("connection.created");
                assertThat(opened)
                        .containsEntry("user_provided_name", "worker")
                        .containsEntry("vhost", "/")
                        .containsEntry("ssl", "false");
                assertThat(opened.get("client_properties"))
                        .contains("{<<\"connection_name\">>,longstr,<<\"worker\">>}");
                Channel channel = connection.createChannel();
                Map<String, String> channelOpened = next("channel.created");
                assertThat(channelOpened).containsEntry("number", "1").containsEntry("connection", opened.get("pid"));
                consumers(channel, channelOpened.get("pid"));
                connection.close();
                assertThat(next("consumer.deleted")).containsEntry("consumer_tag", "open");
                assertThat(next("channel.closed")).containsEntry("pid", channelOpened.get("pid"));
                assertThat(next("connection.closed")).containsEntry("pid", opened.get("pid"));

                factory.setPassword("wrong");
                assertThatThrownBy(factory::newConnection).isInstanceOf(PossibleAuthenticationFailureException.class);
                assertThat(next("user.authentication.failure"))
                        .containsEntry("error", "user 'guest' - invalid credentials");
            }
        }
    }

    private void consumers(Channel channel, String pid) throws Exception {
        channel.basicQos(7);
        channel.basicConsume("work", false, "cancelled", (tag, delivery) -> {}, tag -> {});
        assertThat(next("consumer.created"))
                .containsEntry("consumer_tag", "cancelled")
                .containsEntry("queue", "work")
                .containsEntry("channel", pid)
                .containsEntry("ack_required", "true")
                .containsEntry("prefetch_count", "7");
        channel.basicCancel("cancelled");
        assertThat(next("consumer.deleted")).containsEntry("consumer_tag", "cancelled");
        channel.basicConsume("work", false, "open", (tag, delivery) -> {}, tag -> {});
        assertThat(next("consumer.created")).containsEntry("consumer_tag", "open");
    }
}
