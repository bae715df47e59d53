package io.leveret.node.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.PublishQosHeader;
import io.leveret.node.broker.queue.SubscriptionOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MqttDeliveryGateTest {
    private final LeaderFixture queue = new LeaderFixture();

    private void publishWithQos1And2And1() {
        byte[] header = MessageProperties.builder()
                .headers(Map.of(PublishQosHeader.NAME, 2))
                .toBytes();
        queue.heldAt = 0;
        queue.publish("a");
        Message exactlyOnce = new Message("", "q", header, "b".getBytes(UTF_8), true);
        queue.inside(() -> queue.leader.publish(exactlyOnce, null, 0, false));
        queue.publish("c");
    }

    @Test
    void onlyQos2WaitsUntilItIsOnDisk() {
        LeaderFixture.Client client = queue.client(
                new SubscriptionOptions("id", "mqtt-subscription-cqos1", false, false, 10, false, Map.of()),
                queue.loop);

        publishWithQos1And2And1();
        queue.commit(1);
        assertThat(client.got).containsExactly("1:a");

        queue.commit(2);
        assertThat(client.got).containsExactly("1:a", "2:b", "3:c");
    }

    @Test
    void otherConsumersDoNotWait() {
        LeaderFixture.Client client = queue.consume(10);
        publishWithQos1And2And1();
        assertThat(client.got).containsExactly("1:a", "2:b", "3:c");
    }
}
