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
    static final String FROM = "x-received-from";

    private ReceivedFromHeader() {}

    /** The way so far. */
    static List<?> from(Message message) {
        return MessageProperties.of(message).headers().get(FROM) instanceof List<?> way ? way : List.of();
    }

    /** What both kinds of links tell of an upstream. */
    static Map<String, Object> entry(BrokerAddress upstream, boolean isRedelivered) {
        Map<String, Object> entry = new HashMap<>();
        entry.put("uri", upstream.shown());
        entry.put("redelivered", isRedelivered);
        return entry;
    }

    /** The encoded properties of a message with one more entry. */
    static byte[] add(Message message, Map<String, Object> entry, Map<String, Object> others, boolean isUserIdKept) {
        MessageProperties known = MessageProperties.of(message);
        List<Object> way = new ArrayList<>();
        way.add(entry);
        way.addAll(known.headerElements(FROM));
        Map<String, Object> headers = new HashMap<>(others);
        headers.put(FROM, way);
        MessagePropertiesBuilder properties = known.toBuilder().changeHeaders(Set.of(), headers);
        if (!isUserIdKept) {
            // It was checked there, and means a user of the upstream.
            properties.text(Property.USER_ID, null);
        }
        return properties.toBytes();
    }
}
