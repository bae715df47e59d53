package io.leveret.node.broker.queue;

import io.leveret.node.broker.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * A message that was read from a queue, and may be restored to one. {@code expiresAtMillis} is when it expires or its
 * delay ends: {@code LiveMessage.NEVER} for never, or null to restart the countdown.
 */
public record SavedMessage(Message message, @Nullable Long expiresAtMillis, RequeueState requeues) {}
