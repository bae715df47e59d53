package io.leveret.node.bridge.federation;

import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.broker.message.Message;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the upstream in the headers of a message for a federated exchange. Drops messages that have reached the hop
 * limit or have already passed through this vhost.
 */
final class FederatedExchangeTransformer implements MessageTransformer {
    private static final String CLUSTER = "cluster-name";
    private static final String VHOST = "vhost";

    private final FederationLink.ExchangeLink link;
    private final BridgeEndpoints endpoints;

    FederatedExchangeTransformer(FederationLink.ExchangeLink link, BridgeEndpoints endpoints) {
        this.link = link;
        this.endpoints = endpoints;
    }

    @Override
    public @Nullable Message transform(SourceMessage delivery, long nowMillis) {
        Message message = delivery.message();
        List<?> path = ReceivedFromHeader.hops(message);
        if (path.size() >= link.upstream().maxHops() || path.stream().anyMatch(this::isLocalHop)) {
            return null;
        }
        Map<String, Object> entry = ReceivedFromHeader.newEntry(endpoints.source(), delivery.isRedelivered());
        entry.put("exchange", link.remoteName());
        entry.put(VHOST, endpoints.source().vhostName());
        if (!endpoints.sourceCluster().isEmpty()) {
            entry.put(CLUSTER, endpoints.sourceCluster());
        }
        byte[] header = ReceivedFromHeader.prependEntry(
                message, entry, Map.of(), link.upstream().trustsUserIds());
        return new Message(link.name(), message.routingKey(), header, message.body(), message.isPersistent());
    }

    private boolean isLocalHop(Object entry) {
        return entry instanceof Map<?, ?> broker
                && List.of(endpoints.clusterName(), link.cluster()).contains(String.valueOf(broker.get(CLUSTER)))
                && link.vhost().value().equals(String.valueOf(broker.get(VHOST)));
    }
}
