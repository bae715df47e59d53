package io.leveret.admin.web.form;

import io.leveret.admin.web.text.Json;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyValueType;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A form row of a policy definition or argument list. {@code error} is empty if the row is valid. */
public record DefinitionRow(String key, String value, Type type, String error) {

    public enum Type {
        STRING("String"),
        NUMBER("Number"),
        BOOLEAN("Boolean"),
        LIST("List");

        private final String word;

        Type(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }

        public static Type of(@Nullable String word) {
            for (Type type : values()) {
                if (type.word.equalsIgnoreCase(word == null ? "" : word)) {
                    return type;
                }
            }
            return STRING;
        }

        /** Returns the type of a key's value, or String for an unknown key. That of ha-params depends on ha-mode. */
        public static Type ofKey(@Nullable PolicyKey key, String haMode) {
            return switch (key == null
                    ? PolicyValueType.Kind.STRING
                    : key.type().kind()) {
                case BOOLEAN -> BOOLEAN;
                case INTEGER, MILLISECONDS, NUMBER -> NUMBER;
                case STRING, NAME, PATTERN -> STRING;
                case SUBSET -> LIST;
                case COUNT_OR_NODES -> haMode.equals("nodes") ? LIST : haMode.equals("exactly") ? NUMBER : STRING;
            };
        }

        static Type ofArgument(String name) {
            PolicyKey key = PolicyKey.ofArgument(name);
            return ofKey((key == null && name.startsWith("x-")) ? PolicyKey.of(name.substring(2)) : key, "");
        }
    }

    /** Thrown when a value cannot be parsed as the selected type. */
    public static final class TypeMismatchException extends Exception {
        TypeMismatchException(String message) {
            super(message);
        }
    }

    public static DefinitionRow of(String key, String value, Type type) {
        return new DefinitionRow(key, value, type, "");
    }

    /** Creates a row for a value, and infers its type. */
    public static DefinitionRow of(String key, Object value) {
        if (value instanceof Number) {
            return of(key, value.toString(), Type.NUMBER);
        }
        if (value instanceof Boolean) {
            return of(key, value.toString(), Type.BOOLEAN);
        }
        if (value instanceof List<?> list) {
            return of(key, list.stream().map(String::valueOf).collect(Collectors.joining(", ")), Type.LIST);
        }
        return of(key, value instanceof String text ? text : Json.serialize(value), Type.STRING);
    }

    public boolean isEmpty() {
        return key.isBlank() && value.isBlank();
    }

    public DefinitionRow withError(String message) {
        return new DefinitionRow(key, value, type, message);
    }

    /** Parses the value according to the row's type. */
    public Object parseValue() throws TypeMismatchException {
        String text = value.strip();
        return switch (type) {
            case STRING -> value;
            case BOOLEAN -> {
                if (!text.equals("true") && !text.equals("false")) {
                    throw new TypeMismatchException(key + ": a Boolean is true or false; “" + value + "” is neither.");
                }
                yield Boolean.valueOf(text);
            }
            case NUMBER -> parseNumber(text);
            case LIST -> parseList(text);
        };
    }

    /** Parses a comma-separated list or a JSON array. */
    private Object parseList(String text) throws TypeMismatchException {
        if (text.isEmpty()) {
            return List.of();
        }
        if (!text.startsWith("[")) {
            return List.of(text.split(",", -1)).stream().map(String::strip).toList();
        }
        try {
            return Objects.requireNonNull(LenientJson.read(text));
        } catch (NotJsonException e) {
            throw new TypeMismatchException(key + ": “" + value + "” is not a JSON list: " + e.getMessage() + ".");
        }
    }

    private Object parseNumber(String text) throws TypeMismatchException {
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException notInteger) {
            try {
                return Double.valueOf(text);
            } catch (NumberFormatException e) {
                throw new TypeMismatchException(key + ": “" + value + "” is not a number.");
            }
        }
    }
}
