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

/** The header that tells through which brokers a message came, the latest first. */
final class ReceivedFromHeader {
    /** Its name. */
    static final String HEADER_NAME = "x-received-from";

    private ReceivedFromHeader() {}

    /** The way so far. */
    static List<?> hops(Message message) {
        return MessageProperties.of(message).headers().get(HEADER_NAME) instanceof List<?> path ? path : List.of();
    }

    /** What both kinds of links tell of an upstream. */
    static Map<String, Object> newEntry(BrokerAddress upstream, boolean isRedelivered) {
        Map<String, Object> entry = new HashMap<>();
        entry.put("uri", upstream.redactedUri());
        entry.put("redelivered", isRedelivered);
        return entry;
    }

    /** The encoded properties of a message with one more entry. */
    static byte[] prependEntry(
            Message message, Map<String, Object> entry, Map<String, Object> extraHeaders, boolean keepsUserId) {
        MessageProperties original = MessageProperties.of(message);
        List<Object> path = new ArrayList<>();
        path.add(entry);
        path.addAll(original.headerElements(HEADER_NAME));
        Map<String, Object> headers = new HashMap<>(extraHeaders);
        headers.put(HEADER_NAME, path);
        MessagePropertiesBuilder properties = original.toBuilder().changeHeaders(Set.of(), headers);
        if (!keepsUserId) {
            // It was checked there, and means a user of the upstream.
            properties.text(Property.USER_ID, null);
        }
        return properties.toBytes();
    }
}
