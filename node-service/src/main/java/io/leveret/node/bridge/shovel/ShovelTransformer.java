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

/** Changes a message as its shovel says: exchange, routing key, properties, and headers that name the shovel. Pure. */
final class ShovelTransformer implements MessageTransformer {
    private static final String SHOVELLED = "x-shovelled";
    private static final String SHOVELLED_TIME = "x-shovelled-timestamp";
    private static final int PERSISTENT = 2;

    private final TargetSettings to;
    private final ShovelPublishOptions changes;
    private final @Nullable Map<String, Object> entry;

    /** @param entry tells of the shovel in the header {@code x-shovelled}; null: nothing does */
    ShovelTransformer(TargetSettings to, ShovelPublishOptions changes, @Nullable Map<String, Object> entry) {
        this.to = to;
        this.changes = changes;
        this.entry = entry;
    }

    @Override
    public Message on(SourceMessage delivery, long nowMillis) {
        Message taken = delivery.message();
        String exchange = to.queue() != null ? "" : to.exchange() == null ? taken.exchange() : to.exchange();
        String key = to.queue() != null
                ? to.queue()
                : changes.routingKey() == null ? taken.routingKey() : changes.routingKey();
        if (changes.properties().isEmpty() && entry == null && !changes.isAddingTime()) {
            return new Message(exchange, key, taken.header(), taken.body(), taken.isPersistent());
        }
        MessageProperties known = MessageProperties.of(taken);
        MessagePropertiesBuilder properties = known.toBuilder();
        changes.properties().forEach((name, value) -> set(properties, property(name), value));
        Map<String, Object> headers = new LinkedHashMap<>();
        if (entry != null) {
            Map<String, Object> latest = new LinkedHashMap<>(entry);
            if (delivery.isRedelivered()) {
                // AMQP has no other way to tell it to the target.
                latest.put("redelivered", true);
            }
            List<Object> shovels = new ArrayList<>(List.of(latest));
            shovels.addAll(known.headerElements(SHOVELLED));
            headers.put(SHOVELLED, shovels);
        }
        if (changes.isAddingTime()) {
            headers.put(SHOVELLED_TIME, nowMillis / 1000);
        }
        byte[] header = properties.changeHeaders(Set.of(), headers).toBytes();
        boolean isPersistent = MessageProperties.of(header).deliveryMode() == PERSISTENT;
        return new Message(exchange, key, header, taken.body(), isPersistent);
    }

    /** What is wrong with a property of {@code dest-publish-properties}; null when it can be set. */
    static @Nullable String fault(String name, @Nullable Object value) {
        Property property = property(name);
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

    private static @Nullable Property property(String name) {
        for (Property each : Property.values()) {
            if (each.name().toLowerCase(Locale.ROOT).equals(name)) {
                return each;
            }
        }
        return null;
    }

    private static void set(MessagePropertiesBuilder properties, @Nullable Property property, Object value) {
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
