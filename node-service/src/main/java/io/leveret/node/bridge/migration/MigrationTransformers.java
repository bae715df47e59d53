package io.leveret.node.bridge.migration;

import io.leveret.model.definition.MqttQueueNames;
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
    /** A direct exchange in the other cluster, to which each MQTT session's queue is bound by its name. */
    static final String SESSION_EXCHANGE = "leveret-migration-mqtt";

    private static final String CC_HEADER = "CC";
    private static final String BCC_HEADER = "BCC";

    private MigrationTransformers() {}

    /**
     * Returns a transformer that publishes through the default exchange, to reach a single remote queue.
     * It removes CC, which would route copies again, and the user id, which must match the bridge's user. The original
     * values are kept in headers.
     *
     * <p>A message of an MQTT session keeps its routing key, which is its topic. It goes through
     * {@link #SESSION_EXCHANGE}, with the queue's name in BCC.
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
            // A routing key that is itself the name of a session's queue would also reach that session.
            boolean keepsKey =
                    MqttQueueNames.isSubscription(queue) && !MqttQueueNames.isSubscription(message.routingKey());
            if (keepsKey) {
                headers.put(BCC_HEADER, List.of(queue));
            }
            byte[] header = original.toBuilder()
                    .changeHeaders(Set.of(CC_HEADER), headers)
                    .text(Property.USER_ID, null)
                    .toBytes();
            return new Message(
                    keepsKey ? SESSION_EXCHANGE : "",
                    keepsKey ? message.routingKey() : queue,
                    header,
                    message.body(),
                    message.isPersistent());
        };
    }
}
