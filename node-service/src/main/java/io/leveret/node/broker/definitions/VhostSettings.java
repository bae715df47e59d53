package io.leveret.node.broker.definitions;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a vhost that only administrators may change.
 *
 * @param isTraced whether messages are copied to {@code amq.rabbitmq.trace}
 * @param defaultQueueType the {@code x-queue-type} of durable queues that are declared without one; null if not set
 * @param federationName replaces the cluster's name at federation upstreams. It is replicated, so the active and the
 *     passive cluster use the same upstream queues. Null if the vhost is not paired.
 * @param isProtected whether the vhost is protected from deletion
 */
public record VhostSettings(
        boolean isTraced,
        @Nullable String defaultQueueType,
        @Nullable String federationName,
        boolean isProtected) {
    static final VhostSettings DEFAULT = new VhostSettings(false, null);

    public VhostSettings(boolean isTraced, @Nullable String defaultQueueType) {
        this(isTraced, defaultQueueType, null, false);
    }

    public VhostSettings withTracingAndQueueType(boolean traced, @Nullable String queueType) {
        return new VhostSettings(traced, queueType, federationName, isProtected);
    }

    public VhostSettings withFederationName(@Nullable String name) {
        return new VhostSettings(isTraced, defaultQueueType, name, isProtected);
    }

    public VhostSettings withProtection(boolean isEnabled) {
        return new VhostSettings(isTraced, defaultQueueType, federationName, isEnabled);
    }
}
