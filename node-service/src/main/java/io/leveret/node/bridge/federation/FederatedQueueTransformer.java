package io.leveret.node.bridge.federation;

import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.broker.message.Message;
import java.util.List;
import java.util.Map;

/** Names the upstream in a message for a queue. */
final class FederatedQueueTransformer implements MessageTransformer {
    private final FederationLink.QueueLink link;
    private final BridgeEndpoints route;

    FederatedQueueTransformer(FederationLink.QueueLink link, BridgeEndpoints route) {
        this.link = link;
        this.route = route;
    }

    @Override
    public Message on(SourceMessage taken, long nowMillis) {
        Message message = taken.message();
        Map<String, Object> entry = ReceivedFromHeader.entry(route.from(), taken.isRedelivered());
        entry.put("queue", link.remoteName());
        List<?> way = ReceivedFromHeader.from(message);
        entry.put("visit-count", 1L + way.stream().filter(this::isSame).count());
        boolean isKept = link.upstream().isKeepingOrigin();
        Map<String, Object> others = isKept
                ? Map.of()
                : Map.of("x-original-exchange", message.exchange(), "x-original-routing-key", message.routingKey());
        byte[] header =
                ReceivedFromHeader.add(message, entry, others, link.upstream().isTrustingUserIds());
        return new Message(
                isKept ? message.exchange() : "",
                isKept ? message.routingKey() : link.name(),
                header,
                message.body(),
                message.isPersistent());
    }

    private boolean isSame(Object entry) {
        return entry instanceof Map<?, ?> broker
                && route.from().shown().equals(String.valueOf(broker.get("uri")))
                && link.remoteName().equals(String.valueOf(broker.get("queue")));
    }
}
