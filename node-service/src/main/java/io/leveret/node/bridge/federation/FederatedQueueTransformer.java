package io.leveret.node.bridge.federation;

import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.broker.message.Message;
import java.util.List;
import java.util.Map;

/** Records the upstream in the headers of a message for a federated queue. */
final class FederatedQueueTransformer implements MessageTransformer {
    private final FederationLink.QueueLink link;
    private final BridgeEndpoints endpoints;

    FederatedQueueTransformer(FederationLink.QueueLink link, BridgeEndpoints endpoints) {
        this.link = link;
        this.endpoints = endpoints;
    }

    @Override
    public Message transform(SourceMessage delivery, long nowMillis) {
        Message message = delivery.message();
        Map<String, Object> entry = ReceivedFromHeader.newEntry(endpoints.source(), delivery.isRedelivered());
        entry.put("queue", link.remoteName());
        List<?> path = ReceivedFromHeader.hops(message);
        entry.put("visit-count", 1L + path.stream().filter(this::isSameUpstream).count());
        boolean keepsOrigin = link.upstream().keepsOrigin();
        Map<String, Object> extraHeaders = keepsOrigin
                ? Map.of()
                : Map.of("x-original-exchange", message.exchange(), "x-original-routing-key", message.routingKey());
        byte[] header = ReceivedFromHeader.prependEntry(
                message, entry, extraHeaders, link.upstream().trustsUserIds());
        return new Message(
                keepsOrigin ? message.exchange() : "",
                keepsOrigin ? message.routingKey() : link.name(),
                header,
                message.body(),
                message.isPersistent());
    }

    private boolean isSameUpstream(Object entry) {
        return entry instanceof Map<?, ?> broker
                && endpoints.source().redactedUri().equals(String.valueOf(broker.get("uri")))
                && link.remoteName().equals(String.valueOf(broker.get("queue")));
    }
}
