package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MigrationTransformersTest {
    private static SourceMessage taken(byte[] header) {
        return new SourceMessage(1, new Message("events", "order.new", header, new byte[3], true), false);
    }

    @ParameterizedTest
    @CsvSource({"a.b, leveret-migration-mqtt, a.b", "mqtt-subscription-otherqos1, '', mqtt-subscription-cqos1"})
    void keepsTopicUnlessItNamesASession(String topic, String exchange, String routingKey) {
        Message message = new Message("amq.topic", topic, MessageProperties.NONE, new byte[0], true);
        assertThat(MigrationTransformers.reverse("mqtt-subscription-cqos1")
                        .transform(new SourceMessage(1, message, false), 0))
                .extracting(Message::exchange, Message::routingKey)
                .containsExactly(exchange, routingKey);
    }

    @Test
    void onTheWayBackTheOriginIsInHeaders() {
        byte[] header = MessageProperties.builder()
                .headers(Map.of("CC", List.of("copy"), "kept", 1))
                .text(Property.USER_ID, "shop")
                .toBytes();
        Message moved = MigrationTransformers.reverse("orders").transform(taken(header), 0);
        assertThat(moved).isNotNull();
        assertThat(moved.exchange()).isEmpty();
        assertThat(moved.routingKey()).isEqualTo("orders");
        MessageProperties properties = MessageProperties.of(moved);
        assertThat(properties.headers())
                .containsOnlyKeys(
                        "kept", "x-original-exchange", "x-original-routing-key", "x-original-cc", "x-original-user-id")
                .containsEntry("x-original-cc", List.of("copy"))
                .containsEntry("x-original-user-id", "shop")
                .containsEntry("x-original-exchange", "events");
        assertThat(properties.has(Property.USER_ID)).isFalse();
    }
}
