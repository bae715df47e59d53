package io.leveret.node.bridge.plan;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a bridge's target: a queue, an exchange, or each message's own exchange.
 *
 * @param addresses the candidate addresses, one of which is chosen at random
 * @param queueArguments the arguments with which a missing queue is declared
 * @param keepsOrigin whether messages are enqueued without routing, and keep their original exchange and routing key.
 *     Only for a queue in this cluster.
 */
public record TargetSettings(
        List<BrokerAddress> addresses,
        @Nullable String queue,
        @Nullable String exchange,
        Map<String, Object> queueArguments,
        boolean keepsOrigin) {}
