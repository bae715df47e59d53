package io.leveret.node.bridge.federation;

import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.broker.message.Message;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Names the upstream in a message for an exchange, and drops messages that have come far enough, or were here before. */
final class FederatedExchangeTransformer implements MessageTransformer {
    private static final String CLUSTER = "cluster-name";
    private static final String VHOST = "vhost";

    private final FederationLink.ExchangeLink link;
    private final BridgeEndpoints route;

    FederatedExchangeTransformer(FederationLink.ExchangeLink link, BridgeEndpoints route) {
        this.link = link;
        this.route = route;
    }

    @Override
    public @Nullable Message on(SourceMessage taken, long nowMillis) {
        Message message = taken.message();
        List<?> way = ReceivedFromHeader.from(message);
        if (way.size() >= link.upstream().hopsMax() || way.stream().anyMatch(this::isHere)) {
            return null;
        }
        Map<String, Object> entry = ReceivedFromHeader.entry(route.from(), taken.isRedelivered());
        entry.put("exchange", link.remoteName());
        entry.put(VHOST, route.from().vhostName());
        if (!route.sourceCluster().isEmpty()) {
            entry.put(CLUSTER, route.sourceCluster());
        }
        byte[] header =
                ReceivedFromHeader.add(message, entry, Map.of(), link.upstream().isTrustingUserIds());
        return new Message(link.name(), message.routingKey(), header, message.body(), message.isPersistent());
    }

    private boolean isHere(Object entry) {
        return entry instanceof Map<?, ?> broker
                && List.of(route.clusterName(), link.cluster()).contains(String.valueOf(broker.get(CLUSTER)))
                && link.vhost().value().equals(String.valueOf(broker.get(VHOST)));
    }
}
