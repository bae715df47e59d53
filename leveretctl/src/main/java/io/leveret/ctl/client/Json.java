package io.leveret.ctl.client;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes JSON without Jackson's mapper, whose startup takes longer than most commands. The mapper is used
 * only for records. Prefer {@link #writeValueAsString} to {@link JsonNode#toString}, which also creates a mapper.
 * Startup time matters because probes run the CLI every few seconds, and a native image would need a second toolchain.
 */
public final class Json {
    private final JsonFactory factory = new JsonFactory();

    public JsonNode readTree(byte[] bytes) {
        try (JsonParser in = factory.createParser(ObjectReadContext.empty(), bytes)) {
            JsonNode tree = in.nextToken() == null ? JsonNodeFactory.instance.missingNode() : read(in);
            if (in.nextToken() != null) {
                throw new StreamReadException(in, "unexpected text after the JSON value");
            }
            return tree;
        }
    }

    /** Returns a parser for a sequence of values. Closing the parser closes the stream. */
    public JsonParser parser(InputStream in) {
        return factory.createParser(ObjectReadContext.empty(), in);
    }

    /** Reads the value that starts at the current token. The parser limits the nesting depth. */
    public static JsonNode read(JsonParser in) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = nodes.objectNode();
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    in.nextToken();
                    object.set(name, read(in));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = nodes.arrayNode();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    array.add(read(in));
                }
                yield array;
            }
            case VALUE_NUMBER_INT ->
                switch (in.getNumberType()) {
                    case INT -> nodes.numberNode(in.getIntValue());
                    case LONG -> nodes.numberNode(in.getLongValue());
                    default -> nodes.numberNode(in.getBigIntegerValue());
                };
            case VALUE_NUMBER_FLOAT -> nodes.numberNode(in.getDoubleValue());
            case VALUE_STRING -> nodes.stringNode(in.getString());
            case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(in.getBooleanValue());
            default -> nodes.nullNode();
        };
    }

    byte[] writeValueAsBytes(@Nullable Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writeValue(bytes, value);
        return bytes.toByteArray();
    }

    /** Writes the value, and leaves the stream open. */
    public void writeValue(OutputStream bytes, @Nullable Object value) {
        try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), bytes)) {
            out.configure(StreamWriteFeature.AUTO_CLOSE_TARGET, false);
            write(out, value);
        }
    }

    public String writeValueAsString(@Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), text)) {
            write(out, value);
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, @Nullable Object value) {
        if (value == null || value instanceof MissingNode || value instanceof NullNode) {
            out.writeNull();
        } else if (value instanceof JsonNode node && node.isString()) {
            out.writeString(node.stringValue());
        } else if (value instanceof JsonNode node && (node.isNumber() || node.isBoolean())) {
            write(out, node.isNumber() ? node.numberValue() : node.booleanValue());
        } else if (value instanceof ObjectNode object) {
            writeMembers(out, object.properties());
        } else if (value instanceof Map<?, ?> map) {
            writeMembers(out, map.entrySet());
        } else if (value instanceof Iterable<?> elements) {
            out.writeStartArray();
            elements.forEach(element -> write(out, element));
            out.writeEndArray();
        } else if (value instanceof String text) {
            out.writeString(text);
        } else if (value instanceof Double number) {
            out.writeNumber(number);
        } else if (value instanceof Number || value instanceof Boolean) {
            out.writeRawValue(value.toString());
        } else {
            out.writeRawValue(JsonMapper.shared().writeValueAsString(value));
        }
    }

    private static void writeMembers(JsonGenerator out, Set<? extends Map.Entry<?, ?>> members) {
        out.writeStartObject();
        for (Map.Entry<?, ?> member : members) {
            out.writeName(String.valueOf(member.getKey()));
            write(out, member.getValue());
        }
        out.writeEndObject();
    }

    public JsonNode valueToTree(@Nullable Object value) {
        return readTree(writeValueAsBytes(value));
    }

    public <T> T treeToValue(JsonNode tree, Class<T> type) {
        return JsonMapper.shared().treeToValue(tree, type);
    }
}
