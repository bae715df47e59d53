package io.leveret.node.bridge.federation;

import io.leveret.model.definition.Creator;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BrokerAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A broker from which federated exchanges and queues in this cluster receive messages.
 *
 * @param exchange the name of the upstream exchange; null to use the local name
 * @param queue the name of the upstream queue; null to use the local name
 * @param maxHops the maximum number of federation links that a message may traverse, at least 1
 * @param queueArguments the arguments of the upstream queue that buffers an exchange's messages
 * @param deletesQueues whether that queue is deleted with the link
 * @param trustsUserIds whether messages keep their user-id
 * @param keepsOrigin whether messages from a queue keep their exchange and routing key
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
     * The users whose permissions are checked for a federation link. A null user is unrestricted.
     *
     * @param sourceUser needs access to the upstream, if that is a vhost of this cluster
     * @param setCreator needs the same access; the creator of an upstream set that overrides the exchange or queue
     * @param targetUser needs access to the federated exchange or queue
     */
    record LinkUsers(
            @Nullable Creator sourceUser,
            @Nullable Creator setCreator,
            @Nullable Creator targetUser) {}
}
