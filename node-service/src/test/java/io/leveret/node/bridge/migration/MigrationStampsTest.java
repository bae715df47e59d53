package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.bridge.SourceMessage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MigrationStampsTest {
    private static SourceMessage taken(byte[] header) {
        return new SourceMessage(1, new Message("events", "order.new", header, new byte[3], true), false);
    }

    @ParameterizedTest
    @CsvSource({
        // 40 of 60 seconds have passed
        "60000, 1000, 1040000, 20000",
        // a timestamp that does not mean the time of the publish changes nothing
        "60000, 1000, 1060000, 60000",
        "60000, 1000, 900000, 60000",
    })
    void theRestOfTheTtlStays(String ttl, long timestamp, long nowMillis, String rest) {
        byte[] header =
                MessageProperties.builder().expiration(ttl).timestamp(timestamp).toBytes();
        Message moved = MigrationStamps.here(taken(header), nowMillis);
        assertThat(MessageProperties.of(moved).expiration()).isEqualTo(rest);
        assertThat(moved.exchange()).isEqualTo("events");
        assertThat(moved.routingKey()).isEqualTo("order.new");
    }

    @Test
    void withoutATimestampTheTtlStartsAnew() {
        byte[] header = MessageProperties.builder().expiration("60000").toBytes();
        Message moved = MigrationStamps.here(taken(header), 1_000_000);
        assertThat(moved.header()).isEqualTo(header);
    }

    @Test
    void onTheWayBackTheOriginIsInHeaders() {
        byte[] header = MessageProperties.builder()
                .headers(Map.of("CC", List.of("copy"), "kept", 1))
                .text(Property.USER_ID, "shop")
                .toBytes();
        Message moved = MigrationStamps.back("orders").on(taken(header), 0);
        assertThat(moved).isNotNull();
        assertThat(moved.exchange()).isEmpty();
        assertThat(moved.routingKey()).isEqualTo("orders");
        MessageProperties properties = MessageProperties.of(moved);
        assertThat(properties.headers())
                .containsOnlyKeys("kept", "x-original-exchange", "x-original-routing-key")
                .containsEntry("x-original-exchange", "events");
        assertThat(properties.has(Property.USER_ID)).isFalse();
    }
}
