package io.leveret.node.bridge.shovel;

import io.leveret.model.ShortString;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.bridge.plan.TargetSettings;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.MessagePropertiesBuilder;
import io.leveret.node.broker.message.Property;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies a shovel's exchange, routing key, properties and forwarding headers to a message. Deterministic. */
final class ShovelTransformer implements MessageTransformer {
    private static final String SHOVELLED_HEADER = "x-shovelled";
    private static final String TIMESTAMP_HEADER = "x-shovelled-timestamp";
    private static final int PERSISTENT = 2;

    private final TargetSettings target;
    private final ShovelPublishOptions options;
    private final @Nullable Map<String, Object> headerEntry;

    /** @param headerEntry the shovel's entry for the {@code x-shovelled} header; null to add none */
    ShovelTransformer(TargetSettings target, ShovelPublishOptions options, @Nullable Map<String, Object> headerEntry) {
        this.target = target;
        this.options = options;
        this.headerEntry = headerEntry;
    }

    @Override
    public Message transform(SourceMessage delivery, long nowMillis) {
        Message message = delivery.message();
        String exchange =
                target.queue() != null ? "" : target.exchange() == null ? message.exchange() : target.exchange();
        String routingKey = target.queue() != null
                ? target.queue()
                : options.routingKey() == null ? message.routingKey() : options.routingKey();
        if (options.properties().isEmpty() && headerEntry == null && !options.addsTimestampHeader()) {
            return new Message(exchange, routingKey, message.header(), message.body(), message.isPersistent());
        }
        MessageProperties original = MessageProperties.of(message);
        MessagePropertiesBuilder properties = original.toBuilder();
        options.properties().forEach((name, value) -> setProperty(properties, findProperty(name), value));
        Map<String, Object> headers = new LinkedHashMap<>();
        if (headerEntry != null) {
            Map<String, Object> newEntry = new LinkedHashMap<>(headerEntry);
            if (delivery.isRedelivered()) {
                // AMQP has no other way to pass the redelivered flag on to the target.
                newEntry.put("redelivered", true);
            }
            List<Object> shovels = new ArrayList<>(List.of(newEntry));
            shovels.addAll(original.headerElements(SHOVELLED_HEADER));
            headers.put(SHOVELLED_HEADER, shovels);
        }
        if (options.addsTimestampHeader()) {
            headers.put(TIMESTAMP_HEADER, nowMillis / 1000);
        }
        byte[] header = properties.changeHeaders(Set.of(), headers).toBytes();
        boolean isPersistent = MessageProperties.of(header).deliveryMode() == PERSISTENT;
        return new Message(exchange, routingKey, header, message.body(), isPersistent);
    }

    /** Validates a property of {@code dest-publish-properties}. Returns the error, or null if it is valid. */
    static @Nullable String validateProperty(String name, @Nullable Object value) {
        Property property = findProperty(name);
        if (property == null || property == Property.HEADERS) {
            return "dest-publish-properties has no property " + name;
        }
        boolean isNumber = property == Property.DELIVERY_MODE || property == Property.PRIORITY;
        if (isNumber && !(value instanceof Number octet && octet.longValue() >= 0 && octet.longValue() <= 255)) {
            return name + " must be a number from 0 to 255, actually was " + value;
        } else if (property == Property.TIMESTAMP && !(value instanceof Number)) {
            return name + " must be a number of seconds since 1970, actually was " + value;
        } else if (!isNumber && property != Property.TIMESTAMP && !(value instanceof String)) {
            return name + " must be a string, actually was " + value;
        } else if (value instanceof String text && !ShortString.fits(text)) {
            return name + " is longer than " + ShortString.BYTES_MAX + " bytes";
        }
        return null;
    }

    private static @Nullable Property findProperty(String name) {
        for (Property property : Property.values()) {
            if (property.name().toLowerCase(Locale.ROOT).equals(name)) {
                return property;
            }
        }
        return null;
    }

    private static void setProperty(MessagePropertiesBuilder properties, @Nullable Property property, Object value) {
        if (property == Property.DELIVERY_MODE) {
            properties.deliveryMode(((Number) value).intValue());
        } else if (property == Property.PRIORITY) {
            properties.priority(((Number) value).intValue());
        } else if (property == Property.TIMESTAMP) {
            properties.timestamp(((Number) value).longValue());
        } else if (property != null) {
            properties.text(property, String.valueOf(value));
        }
    }
}
