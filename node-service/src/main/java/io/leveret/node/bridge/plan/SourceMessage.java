package io.leveret.node.bridge.plan;

import io.leveret.node.broker.message.Message;

/** A message from a source. Tags increase with each message. If redelivered, the target may already have it. */
public record SourceMessage(long tag, Message message, boolean isRedelivered) {}
