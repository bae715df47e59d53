package io.leveret.node.bridge.plan;

import java.util.List;
import java.util.Map;

/**
 * Where a bridge takes messages.
 *
 * @param addresses one of them is used, chosen at random
 * @param prefetch how many messages may be on their way, at least 1
 * @param messageLimit after so many messages the bridge is done; {@link #UNLIMITED} or {@link #QUEUE_LENGTH}
 * @param isOnDemand messages are taken only while consumers of the target queue have nothing to do
 */
public record SourceSettings(
        List<BrokerAddress> addresses,
        SourceSpec spec,
        Map<String, Object> consumerArguments,
        int prefetch,
        long messageLimit,
        boolean isOnDemand) {
    /** No limit for {@link #messageLimit}. */
    public static final long UNLIMITED = -1;

    /** {@link #messageLimit} is the length of the queue at the start. */
    public static final long QUEUE_LENGTH = -2;
}
