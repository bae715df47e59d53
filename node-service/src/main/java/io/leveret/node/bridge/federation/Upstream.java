package io.leveret.node.bridge.federation;

import io.leveret.model.definition.Creator;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BrokerAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Another broker that exchanges and queues of this cluster get messages from.
 *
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
        LinkUsers authors,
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
        String consumerTag) {

    /**
     * Whose permissions count for a link. Null is the operator.
     *
     * @param reader at an upstream that is a vhost of this cluster
     * @param chooser counts there, too: the author of a set that names another exchange or queue than the upstream does
     * @param writer at the federated exchange or queue
     */
    record LinkUsers(
            @Nullable Creator reader,
            @Nullable Creator chooser,
            @Nullable Creator writer) {
        static final LinkUsers OPERATOR = new LinkUsers(null, null, null);
    }
}
