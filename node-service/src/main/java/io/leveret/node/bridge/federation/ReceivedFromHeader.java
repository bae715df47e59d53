package io.leveret.node.bridge.federation;

import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.MessagePropertiesBuilder;
import io.leveret.node.broker.message.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads and writes the header that lists the brokers a message has passed through, most recent first. */
final class ReceivedFromHeader {
    static final String HEADER_NAME = "x-received-from";

    private ReceivedFromHeader() {}

    /** Returns the hops that the message has taken so far. */
    static List<?> hops(Message message) {
        return MessageProperties.of(message).headers().get(HEADER_NAME) instanceof List<?> path ? path : List.of();
    }

    /** Creates a hop entry with the fields that exchange and queue links have in common. */
    static Map<String, Object> newEntry(BrokerAddress upstream, boolean isRedelivered) {
        Map<String, Object> entry = new HashMap<>();
        entry.put("uri", upstream.redactedUri());
        entry.put("redelivered", isRedelivered);
        return entry;
    }

    /** Returns the message's encoded properties, with the given hop prepended to {@code x-received-from}. */
    static byte[] prependEntry(
            Message message, Map<String, Object> entry, Map<String, Object> extra, boolean keepsUserId) {
        MessageProperties original = MessageProperties.of(message);
        List<Object> path = new ArrayList<>();
        path.add(entry);
        path.addAll(original.headerElements(HEADER_NAME));
        Map<String, Object> headers = new HashMap<>(extra);
        headers.put(HEADER_NAME, path);
        MessagePropertiesBuilder properties = original.toBuilder().changeHeaders(Set.of(), headers);
        if (!keepsUserId) {
            // Remove the user id, because it names a user of the upstream broker, not of this cluster.
            properties.text(Property.USER_ID, null);
        }
        return properties.toBytes();
    }
}
