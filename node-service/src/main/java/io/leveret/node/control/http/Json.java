package io.leveret.node.control.http;

import io.leveret.model.LosslessUtf8;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Reads and writes the JSON of the control API. */
public final class Json {
    public static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .addModule(new SimpleModule().addSerializer(byte[].class, new ByteArraySerializer()))
            .build();

    private Json() {}

    public static JsonNode parse(byte[] body) {
        if (body.length == 0) {
            return MAPPER.createObjectNode();
        }
        try {
            return MAPPER.readTree(body);
        } catch (JacksonException e) {
            throw ControlApiException.badRequest("not_json");
        }
    }

    public static <T> T convert(JsonNode json, Class<T> type) {
        try {
            return MAPPER.treeToValue(json, type);
        } catch (JacksonException e) {
            throw ControlApiException.badRequest(e.getOriginalMessage());
        }
    }

    /** Streams the JSON to the output instead of buffering it, because lists may be long. */
    static void write(Object body, OutputStream out) throws IOException {
        try {
            MAPPER.writeValue(out, body);
        } catch (JacksonException e) {
            for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
                if (cause instanceof IOException ioException) {
                    throw ioException;
                }
            }
            throw e;
        }
    }

    public static byte[] toBytes(Object body) {
        return MAPPER.writeValueAsBytes(body);
    }

    /** Converts JSON to the value types used in definitions: String, Long, Double, Boolean, List and Map. */
    public static @Nullable Object toValue(JsonNode json) {
        if (json.isString()) {
            return json.stringValue();
        }
        if (json.isBoolean()) {
            return json.booleanValue();
        }
        if (json.isIntegralNumber()) {
            return json.canConvertToLong() ? (Object) json.longValue() : json.doubleValue();
        }
        if (json.isNumber()) {
            return json.doubleValue();
        }
        if (json.isArray()) {
            List<@Nullable Object> list = new ArrayList<>();
            json.forEach(element -> list.add(toValue(element)));
            return Collections.unmodifiableList(list);
        }
        return json.isObject() ? toMap(json) : null;
    }

    /** Converts a JSON object to an ordered map, which is empty if the value is not an object. */
    @SuppressWarnings("NullAway")
    public // JSON nulls are kept as map values; callers' validators reject them where necessary
    static Map<String, Object> toMap(JsonNode json) {
        Map<String, Object> map = new LinkedHashMap<>();
        json.properties().forEach(entry -> map.put(entry.getKey(), toValue(entry.getValue())));
        return Collections.unmodifiableMap(map);
    }

    /** Formats a binary field table value as RabbitMQ does. */
    public static String formatBinary(byte[] bytes) {
        return LosslessUtf8.toDisplayString(LosslessUtf8.decode(bytes));
    }

    private static final class ByteArraySerializer extends ValueSerializer<byte[]> {
        @Override
        public void serialize(byte[] value, JsonGenerator out, SerializationContext context) {
            out.writeString(formatBinary(value));
        }
    }
}
