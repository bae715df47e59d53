package io.leveret.node.mqtt;

import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.mqtt.SessionStore;

/**
 * What the MQTT connections of a node share.
 *
 * @param settleTimeoutMillis a connection is closed if a delivery stays unacknowledged for longer; 0 for no limit
 */
public record MqttServices(
        MqttConfig config,
        SessionStore sessions,
        Definitions definitions,
        long settleTimeoutMillis,
        SubscribePacer pacer) {
    public MqttServices(MqttConfig config, SessionStore sessions, Definitions definitions, long settleTimeoutMillis) {
        this(config, sessions, definitions, settleTimeoutMillis, new SubscribePacer());
    }
}
