package io.leveret.node.bridge.plan;

import io.leveret.node.broker.message.Message;

/** A message from a bridge's source. Tags are increasing. A redelivered message may already be at the target. */
public record SourceMessage(long tag, Message message, boolean isRedelivered) {}
