package io.leveret.node.bridge.federation;

import io.leveret.model.UserName;
import io.leveret.node.bridge.AckMode;
import io.leveret.node.bridge.BrokerAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Another broker that exchanges and queues of this cluster get messages from.
 *
 * @param creator whose permissions count if it is a vhost of this cluster; null for the operator
 * @param exchange the name of the exchange there; null: the same as here
 * @param queue the name of the queue there; null: the same as here
 * @param hopsMax so many brokers may pass a message on to the next, at least 1
 * @param queueArguments for the queue that collects the messages of an exchange
 * @param isDeletingQueues whether that queue is deleted with the link
 * @param isTrustingUserIds whether messages keep their user-id
 * @param isKeepingOrigin whether messages of a queue keep their exchange and routing key
 */
record Upstream(
        String name,
        @Nullable UserName creator,
        List<BrokerAddress> addresses,
        @Nullable String exchange,
        @Nullable String queue,
        int prefetch,
        int reconnectSeconds,
        AckMode ackMode,
        int hopsMax,
        Map<String, Object> queueArguments,
        boolean isDeletingQueues,
        boolean isTrustingUserIds,
        boolean isKeepingOrigin,
        String consumerTag) {}
