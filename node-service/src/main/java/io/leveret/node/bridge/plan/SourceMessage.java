package io.leveret.node.bridge.plan;

import io.leveret.node.broker.message.Message;

/**
 * A message that a source has delivered.
 *
 * @param tag the delivery tag for {@code Source.acknowledge}; tags increase with each message
 * @param isRedelivered whether it was delivered before, so that the target may already have it
 */
public record SourceMessage(long tag, Message message, boolean isRedelivered) {}
