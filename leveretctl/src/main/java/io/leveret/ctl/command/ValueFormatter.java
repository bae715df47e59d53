package io.leveret.ctl.command;

import io.leveret.ctl.client.ControlClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Formats values for listings. */
public final class ValueFormatter {
    public static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private ValueFormatter() {}

    public static ObjectNode newObject() {
        return NODES.objectNode();
    }

    public static JsonNode toNode(@Nullable String text) {
        return NODES.stringNode(text == null ? "" : text);
    }

    public static JsonNode toNode(long number) {
        return NODES.numberNode(number);
    }

    public static JsonNode toNode(List<String> strings) {
        var array = NODES.arrayNode();
        strings.forEach(array::add);
        return array;
    }

    /** Formats a table cell: a missing value is empty, a list is {@code [a, b]}, an object is {@code [{"k",v}]}. */
    public static String toPlainText(@Nullable JsonNode value) {
        if (value == null || value.isNull() || value.isMissingNode()) {
            return "";
        }
        if (value.isString()) {
            return value.stringValue();
        }
        if (value.isArray()) {
            return value.values().stream().map(ValueFormatter::toPlainText).collect(Collectors.joining(", ", "[", "]"));
        }
        return value.isObject() ? formatPairs(value) : ControlClient.JSON.writeValueAsString(value);
    }

    private static String formatPairs(JsonNode object) {
        return object.properties().stream()
                .map(entry -> "{\"" + entry.getKey() + "\"," + pairValue(entry.getValue()) + "}")
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String pairValue(JsonNode value) {
        return value.isObject() ? formatPairs(value) : ControlClient.JSON.writeValueAsString(value);
    }

    /** Formats a value as JSON: a missing value is an empty string, and arguments are {@code [["k","longstr","v"]]}. */
    static String toJson(@Nullable JsonNode value) {
        if (value == null || value.isNull() || value.isMissingNode()) {
            return "\"\"";
        }
        return ControlClient.JSON.writeValueAsString(value.isObject() ? toTypedTable(value) : value);
    }

    private static JsonNode toTypedTable(JsonNode object) {
        var rows = NODES.arrayNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            JsonNode value = entry.getValue();
            rows.add(NODES.arrayNode()
                    .add(entry.getKey())
                    .add(typeName(value))
                    .add(value.isObject() ? toTypedTable(value) : value));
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

    /** Formats JSON with sorted keys, as used for policy definitions. */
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
