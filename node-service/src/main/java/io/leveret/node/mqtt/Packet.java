package io.leveret.node.mqtt;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import org.jspecify.annotations.Nullable;

/**
 * A packet from a client.
 *
 * @param head everything except the payload of a PUBLISH. It holds no pooled memory
 * @param memoryBytes the estimated heap use
 */
record Packet(MqttMessage head, byte[] payload, int memoryBytes) {
    MqttMessageType type() {
        return head.fixedHeader().messageType();
    }

    /** Returns the packet id of an acknowledgement, SUBSCRIBE or UNSUBSCRIBE. */
    int id() {
        return ((MqttMessageIdVariableHeader) head.variableHeader()).messageId();
    }

    static @Nullable Object property(MqttProperties properties, int id) {
        MqttProperties.MqttProperty<?> property = properties.getProperty(id);
        return property == null ? null : property.value();
    }

    static long number(MqttProperties properties, int id, long fallback) {
        return property(properties, id) instanceof Integer value ? Integer.toUnsignedLong(value) : fallback;
    }
}
