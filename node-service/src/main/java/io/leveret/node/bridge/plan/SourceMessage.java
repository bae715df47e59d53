package io.leveret.node.bridge.plan;

import io.leveret.node.broker.message.Message;

/**
 * A message that a source has delivered.
 *
 * @param tag names it in {@code Source.acknowledge}; a later message has a higher tag
 * @param isRedelivered it was delivered before, so the target may have it already
 */
public record SourceMessage(long tag, Message message, boolean isRedelivered) {}
