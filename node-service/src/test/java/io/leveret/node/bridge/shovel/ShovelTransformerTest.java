package io.leveret.node.bridge.shovel;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

class ShovelTransformerTest {
    private static final Message TAKEN = new Message(
            "orders",
            "eu.de",
            MessageProperties.builder()
                    .headers(Map.of("known", 1))
                    .priority(3)
                    .text(Property.TYPE, "t")
                    .toBytes(),
            new byte[] {1},
            false);

    private static Message stamped(Map<String, Object> more) throws InvalidAddressException {
        return stamped(more, TAKEN);
    }

    private static Message stamped(Map<String, Object> more, Message taken) throws InvalidAddressException {
        return stamped(more, taken, false);
    }

    private static Message stamped(Map<String, Object> more, Message taken, boolean isRedelivered)
            throws InvalidAddressException {
        Map<String, Object> value = new HashMap<>(more);
        value.put("src-uri", "amqp://u:secret@a/v");
        value.put("src-queue", "from");
        value.put("dest-uri", "amqp://");
        ShovelDefinition shovel =
                ShovelReader.read(new ParameterDefinition(new VhostName("/"), "shovel", "s", value, null));
        BridgeEndpoints bridgeEndpoints = new BridgeEndpoints(
                "north",
                shovel.source().addresses().get(0),
                "south",
                shovel.target().addresses().get(0));
        return shovel.transformer(bridgeEndpoints)
                .transform(new SourceMessage(1, taken, isRedelivered), 1_700_000_000_999L);
    }

    @Test
    void exchangeAndRoutingKeyStayUnlessTheShovelNamesOthers() throws InvalidAddressException {
        assertThat(stamped(Map.of()))
                .extracting(Message::exchange, Message::routingKey)
                .containsExactly("orders", "eu.de");
        assertThat(stamped(Map.of("dest-exchange", "all")))
                .extracting(Message::exchange, Message::routingKey)
                .containsExactly("all", "eu.de");
        assertThat(stamped(Map.of("dest-exchange-key", "k")))
                .extracting(Message::exchange, Message::routingKey)
                .containsExactly("orders", "k");
        assertThat(stamped(Map.of("dest-queue", "to")))
                .extracting(Message::exchange, Message::routingKey)
                .containsExactly("", "to");
        assertThat(stamped(Map.of()).header()).isSameAs(TAKEN.header());
    }

    @Test
    void propertiesAreReplacedAndHeadersAdded() throws InvalidAddressException {
        Message message = stamped(Map.of(
                "dest-publish-properties", Map.of("delivery_mode", 2L, "app_id", "shovel"),
                "dest-add-forward-headers", true,
                "dest-add-timestamp-header", true));
        MessageProperties properties = MessageProperties.of(message);
        assertThat(message.isPersistent()).isTrue();
        assertThat(properties.priority()).isEqualTo(3);
        assertThat(properties.text(Property.APP_ID)).isEqualTo("shovel");
        assertThat(properties.headers())
                .containsEntry("known", 1)
                .containsEntry("x-shovelled-timestamp", 1_700_000_000L);
        assertThat(properties.headers().get("x-shovelled"))
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .singleElement()
                .asInstanceOf(InstanceOfAssertFactories.MAP)
                .containsEntry("shovelled-by", "north")
                .containsEntry("src-uri", "amqp://a/v")
                .containsEntry("src-queue", "from");
    }

    /** A publish to another broker cannot be marked as redelivered. */
    @Test
    void theHeaderTellsThatAMessageMayHaveComeBefore() throws InvalidAddressException {
        for (boolean isRedelivered : new boolean[] {false, true}) {
            Message message = stamped(Map.of("dest-add-forward-headers", true), TAKEN, isRedelivered);
            List<?> shovels = (List<?>) MessageProperties.of(message).headers().get("x-shovelled");
            assertThat(((Map<?, ?>) shovels.get(0)).get("redelivered")).isEqualTo(isRedelivered ? true : null);
        }
    }

    @Test
    void theLatestShovelComesFirst() throws InvalidAddressException {
        Map<String, Object> naming = Map.of("dest-add-forward-headers", true, "dest-exchange", "second");
        Message twice = stamped(naming, stamped(Map.of("dest-add-forward-headers", true, "dest-exchange", "first")));
        List<Object> exchanges = new ArrayList<>();
        ((List<?>) MessageProperties.of(twice).headers().get("x-shovelled"))
                .forEach(entry -> exchanges.add(((Map<?, ?>) entry).get("dest-exchange")));
        assertThat(exchanges).containsExactly("second", "first");
    }
}
