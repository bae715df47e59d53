package io.leveret.node.bridge.plan;

import java.util.List;
import java.util.Map;

/**
 * The settings of a bridge's source.
 *
 * @param addresses the candidate addresses, one of which is chosen at random
 * @param prefetch the maximum number of unacknowledged messages, at least 1
 * @param messageLimit the number of messages after which the bridge completes, or {@link #UNLIMITED} or
 *     {@link #QUEUE_LENGTH}
 * @param isOnDemand whether the bridge only consumes while the target queue has idle consumers
 */
public record SourceSettings(
        List<BrokerAddress> addresses,
        SourceSpec spec,
        Map<String, Object> consumerArguments,
        int prefetch,
        long messageLimit,
        boolean isOnDemand) {
    /** The value of {@link #messageLimit} for no limit. */
    public static final long UNLIMITED = -1;

    /** The value of {@link #messageLimit} that limits the transfer to the queue's initial length. */
    public static final long QUEUE_LENGTH = -2;
}
