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

/** Transforms messages for a reverse migration. A forward migration leaves messages unchanged. Deterministic. */
final class MigrationTransformers {
    private static final String CC_HEADER = "CC";

    private MigrationTransformers() {}

    /**
     * Returns a transformer that publishes through the default exchange, the only way to reach a single remote queue.
     * It removes CC, which would route copies again, and the user id, which must match the bridge's user. The original
     * values are kept in headers.
     */
    static MessageTransformer reverse(String queue) {
        return (delivery, nowMillis) -> {
            Message message = delivery.message();
            MessageProperties original = MessageProperties.of(message);
            Map<String, Object> headers = new TreeMap<>();
            headers.put("x-original-exchange", message.exchange());
            headers.put("x-original-routing-key", message.routingKey());
            List<EncodedValue> ccKeys = original.headerElements(CC_HEADER);
            if (!ccKeys.isEmpty()) {
                headers.put("x-original-cc", ccKeys);
            }
            String user = original.text(Property.USER_ID);
            if (user != null) {
                headers.put("x-original-user-id", user);
            }
            byte[] header = original.toBuilder()
                    .changeHeaders(Set.of(CC_HEADER), headers)
                    .text(Property.USER_ID, null)
                    .toBytes();
            return new Message("", queue, header, message.body(), message.isPersistent());
        };
    }
}
