package io.leveret.node.broker.mqtt;

import io.leveret.node.broker.message.Message;

/**
 * The message that the cluster publishes when a client disappears. Its permissions must be checked at CONNECT.
 *
 * @param message has the exchange and routing key to publish with
 * @param delayMillis the lower of the will delay and the session expiry
 */
public record Will(Message message, boolean isRetained, long delayMillis) {}
