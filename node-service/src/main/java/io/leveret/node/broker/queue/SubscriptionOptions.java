package io.leveret.node.broker.queue;

import java.util.Map;

/**
 * The options of a consumer, from basic.consume.
 *
 * @param consumerId identifies the connection, channel and tag in listings
 * @param isNoAck whether deliveries count as settled when sent
 * @param prefetch maximum number of unsettled deliveries, or 0 for no limit
 * @param isPassive whether messages are delivered only on request, as for basic.get
 */
public record SubscriptionOptions(
        String consumerId,
        String consumerTag,
        boolean isNoAck,
        boolean isExclusive,
        int prefetch,
        boolean isPassive,
        Map<String, Object> arguments) {}
