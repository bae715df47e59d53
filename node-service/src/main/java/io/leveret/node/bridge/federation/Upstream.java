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
 * @param maxHops so many brokers may pass a message on to the next, at least 1
 * @param queueArguments for the queue that collects the messages of an exchange
 * @param deletesQueues whether that queue is deleted with the link
 * @param trustsUserIds whether messages keep their user-id
 * @param keepsOrigin whether messages of a queue keep their exchange and routing key
 */
record Upstream(
        String name,
        LinkUsers users,
        List<BrokerAddress> addresses,
        @Nullable String exchange,
        @Nullable String queue,
        int prefetch,
        int reconnectSeconds,
        AckMode ackMode,
        int maxHops,
        Map<String, Object> queueArguments,
        boolean deletesQueues,
        boolean trustsUserIds,
        boolean keepsOrigin,
        String consumerTag) {

    /**
     * Whose permissions count for a link. Null is the operator.
     *
     * @param sourceUser at an upstream that is a vhost of this cluster
     * @param setCreator counts there, too: the author of a set that names another exchange or queue than the upstream does
     * @param targetUser at the federated exchange or queue
     */
    record LinkUsers(
            @Nullable Creator sourceUser,
            @Nullable Creator setCreator,
            @Nullable Creator targetUser) {
        static final LinkUsers OPERATOR = new LinkUsers(null, null, null);
    }
}
