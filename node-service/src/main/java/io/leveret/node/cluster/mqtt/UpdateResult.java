package io.leveret.node.cluster.mqtt;

/** The response to a {@link MqttRequest.Change}. The ordinals are sent to other nodes. */
enum UpdateResult {
    STORED,
    NOT_OWNER,
    STORE_FULL,
    SESSION_FULL
}
