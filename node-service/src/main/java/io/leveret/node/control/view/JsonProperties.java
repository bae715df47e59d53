package io.leveret.node.control.view;

import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.MessagePropertiesBuilder;
import io.leveret.node.broker.message.Property;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.Json;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Converts message properties to and from JSON objects: {@code {"delivery_mode": 2, "headers": {…}}}. */
public final class JsonProperties {
    private static final int PERSISTENT = 2;

    private JsonProperties() {}

    public static byte[] none() {
        return MessageProperties.NONE;
    }

    public static boolean isPersistent(byte[] header) {
        return MessageProperties.of(header).deliveryMode() == PERSISTENT;
    }

    /** Encodes properties in the wire format. Rejects values of the wrong type, and ignores unknown fields. */
    public static byte[] toBytes(JsonNode json) {
        MessagePropertiesBuilder builder = MessageProperties.builder();
        for (Property property : Property.values()) {
            JsonNode value = json.path(property.externalName());
            if (value.isMissingNode() || value.isNull()) {
                continue;
            }
            switch (property) {
                case HEADERS -> builder.headers(headers(value));
                case DELIVERY_MODE -> builder.deliveryMode(octet(property, value));
                case PRIORITY -> builder.priority(octet(property, value));
                case TIMESTAMP -> builder.timestamp(seconds(property, value));
                default -> builder.text(property, text(property, value));
            }
        }
        try {
            return builder.toBytes();
        } catch (FieldTableException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, Object> headers(JsonNode value) {
        if (value.isArray() && value.isEmpty()) {
            return Map.of(); // some clients encode an empty object as []
        }
        if (!value.isObject()) {
            throw ControlApiException.badRequest(List.of("not_an_object", Property.HEADERS.externalName()));
        }
        return Json.toMap(value);
    }

    private static String text(Property property, JsonNode value) {
        if (!value.isString()) {
            throw ControlApiException.badRequest(List.of("not_string", property.externalName()));
        }
        return value.stringValue();
    }

    private static long seconds(Property property, JsonNode value) {
        if (!value.isNumber()) {
            throw ControlApiException.badRequest(List.of("not_int", property.externalName()));
        }
        return value.asLong(0);
    }

    private static int octet(Property property, JsonNode value) {
        if (!value.isNumber()) {
            throw ControlApiException.badRequest(List.of("not_int", property.externalName()));
        }
        int number = value.asInt(-1);
        if (number < 0 || number > 255) {
            throw ControlApiException.badRequest(property.externalName() + " must be within 0 and 255");
        }
        return number;
    }

    public static Map<String, Object> toMap(byte[] header) {
        Map<String, Object> json = new LinkedHashMap<>();
        MessageProperties.of(CcHeaders.withoutBcc(header)).fields().forEach((name, value) -> {
            Object converted = toJsonValue(value);
            if (converted != null) {
                json.put(name, converted);
            }
        });
        return json;
    }

    /** Converts a field table value to JSON-compatible types. */
    private static @Nullable Object toJsonValue(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> converted = new LinkedHashMap<>();
            map.forEach((key, element) -> converted.put(String.valueOf(key), toJsonValue(element)));
            return converted;
        }
        if (value instanceof List<?> list) {
            List<@Nullable Object> converted = new ArrayList<>();
            list.forEach(element -> converted.add(toJsonValue(element)));
            return converted;
        }
        if (value instanceof Date date) {
            return date.getTime() / 1000;
        }
        if (value instanceof byte[] bytes) {
            return Json.formatBinary(bytes);
        }
        return value instanceof BigDecimal decimal ? (Object) decimal.doubleValue() : value;
    }
}
