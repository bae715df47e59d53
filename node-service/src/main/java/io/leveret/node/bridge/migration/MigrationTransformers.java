package io.leveret.node.bridge.migration;

import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.broker.message.EncodedValue;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** How a migration changes messages on the way back. On the way here they stay as they are. Pure. */
final class MigrationTransformers {
    private static final String COPIES = "CC";

    private MigrationTransformers() {}

    /**
     * A message for a queue of the other cluster is published through its default exchange, the only way into one queue.
     * There CC would route copies again, and the user id must be that of the bridge. Headers keep the originals.
     */
    static MessageTransformer back(String queue) {
        return (taken, nowMillis) -> {
            Message message = taken.message();
            MessageProperties known = MessageProperties.of(message);
            Map<String, Object> origin = new TreeMap<>();
            origin.put("x-original-exchange", message.exchange());
            origin.put("x-original-routing-key", message.routingKey());
            List<EncodedValue> copies = known.headerElements(COPIES);
            if (!copies.isEmpty()) {
                origin.put("x-original-cc", copies);
            }
            String user = known.text(Property.USER_ID);
            if (user != null) {
                origin.put("x-original-user-id", user);
            }
            byte[] header = known.toBuilder()
                    .changeHeaders(Set.of(COPIES), origin)
                    .text(Property.USER_ID, null)
                    .toBytes();
            return new Message("", queue, header, message.body(), message.isPersistent());
        };
    }
}
