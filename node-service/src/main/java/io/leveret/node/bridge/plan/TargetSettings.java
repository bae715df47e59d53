package io.leveret.node.bridge.plan;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a bridge puts messages: into a queue, to an exchange, or to the exchange that each message names.
 *
 * @param addresses one of them is used, chosen at random
 * @param queueArguments for a queue that does not exist yet
 * @param keepsOrigin messages are put into the queue as they are, with the exchange and the routing key that they
 *     had. They are not routed. Only for a queue of this cluster
 */
public record TargetSettings(
        List<BrokerAddress> addresses,
        @Nullable String queue,
        @Nullable String exchange,
        Map<String, Object> queueArguments,
        boolean keepsOrigin) {}
