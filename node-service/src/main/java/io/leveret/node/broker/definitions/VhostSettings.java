package io.leveret.node.broker.definitions;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a vhost that only administrators may change.
 *
 * @param isTraced whether messages are copied to {@code amq.rabbitmq.trace}
 * @param defaultQueueType the {@code x-queue-type} of durable queues that are declared without one; null: not set
 */
public record VhostSettings(boolean isTraced, @Nullable String defaultQueueType) {
    static final VhostSettings DEFAULT = new VhostSettings(false, null);
}
