package io.leveret.ctl.command;

import io.leveret.ctl.client.ControlClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Formats values for listings. */
public final class ValueFormatter {
    public static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private ValueFormatter() {}

    public static JsonNode of(@Nullable String text) {
        return NODES.stringNode(text == null ? "" : text);
    }

    public static JsonNode of(long number) {
        return NODES.numberNode(number);
    }

    public static JsonNode of(List<String> texts) {
        var array = NODES.arrayNode();
        texts.forEach(array::add);
        return array;
    }

    /** For a table: a missing value is empty, a list is {@code [a, b]}, and an object is {@code [{"k",v}]}. */
    public static String plain(@Nullable JsonNode value) {
        if (value == null || value.isNull() || value.isMissingNode()) {
            return "";
        }
        if (value.isString()) {
            return value.stringValue();
        }
        if (value.isArray()) {
            return value.values().stream().map(ValueFormatter::plain).collect(Collectors.joining(", ", "[", "]"));
        }
        return value.isObject() ? pairs(value) : ControlClient.JSON.writeValueAsString(value);
    }

    private static String pairs(JsonNode object) {
        return object.properties().stream()
                .map(entry -> "{\"" + entry.getKey() + "\"," + pairValue(entry.getValue()) + "}")
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String pairValue(JsonNode value) {
        return value.isObject() ? pairs(value) : ControlClient.JSON.writeValueAsString(value);
    }

    /** For JSON: a missing value is an empty text, and an object of arguments is {@code [["k","longstr","v"]]}. */
    static String json(@Nullable JsonNode value) {
        if (value == null || value.isNull() || value.isMissingNode()) {
            return "\"\"";
        }
        return ControlClient.JSON.writeValueAsString(value.isObject() ? typed(value) : value);
    }

    private static JsonNode typed(JsonNode object) {
        var rows = NODES.arrayNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            JsonNode value = entry.getValue();
            rows.add(NODES.arrayNode()
                    .add(entry.getKey())
                    .add(typeName(value))
                    .add(value.isObject() ? typed(value) : value));
        }
        return rows;
    }

    private static String typeName(JsonNode value) {
        if (value.isString()) {
            return "longstr";
        }
        if (value.isBoolean()) {
            return "bool";
        }
        if (value.isIntegralNumber()) {
            return value.canConvertToInt() ? "signedint" : "long";
        }
        if (value.isNumber()) {
            return "double";
        }
        return value.isArray() ? "array" : value.isObject() ? "table" : "void";
    }

    /** JSON with sorted keys, as in the definitions of policies. */
    public static String sortedJson(JsonNode value) {
        if (!value.isObject()) {
            return ControlClient.JSON.writeValueAsString(value);
        }
        List<String> members = new ArrayList<>();
        value.properties().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(entry -> members.add(
                        ControlClient.JSON.writeValueAsString(entry.getKey()) + ":" + sortedJson(entry.getValue())));
        return "{" + String.join(",", members) + "}";
    }
}
