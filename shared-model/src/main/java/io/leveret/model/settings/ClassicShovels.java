package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTerm.Atom;
import io.leveret.model.settings.ErlangTerm.Digits;
import io.leveret.model.settings.ErlangTerm.Sequence;
import io.leveret.model.settings.ErlangTerm.Tuple;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Translates the static shovels of {@code advanced.config} into JSON for the node, which validates the values. */
final class ClassicShovels {
    /** JSON key prefixes for a shovel's source and destination. RabbitMQ before 3.7 used the plural forms. */
    private static final Map<String, String> ENDPOINT_PREFIXES =
            Map.of("source", "src-", "sources", "src-", "destination", "dest-", "destinations", "dest-");

    private static final Map<String, String> PUBLISH_FIELDS =
            Map.of("exchange", "dest-exchange", "routing_key", "dest-exchange-key");

    private ClassicShovels() {}

    /** Converts the shovel definitions to JSON. Throws {@link IllegalArgumentException} for a malformed term. */
    static String toJson(ErlangTerm shovels) {
        Map<String, String> byName = new LinkedHashMap<>();
        properties(shovels).forEach((name, shovel) -> {
            Map<String, String> keys = new LinkedHashMap<>();
            add("", shovel, keys);
            byName.put(name, toJsonObject(keys));
        });
        return toJsonObject(byName);
    }

    private static void add(String prefix, ErlangTerm settings, Map<String, String> keys) {
        properties(settings).forEach((key, value) -> {
            String endpointPrefix = ENDPOINT_PREFIXES.get(key);
            if (endpointPrefix != null) {
                add(endpointPrefix, value, keys);
                return;
            }
            String name = prefix + key.replace('_', '-');
            switch (key) {
                case "uris", "brokers", "broker" ->
                    keys.put(
                            prefix + "uri",
                            value.isSimple() ? toJsonValue(value) : toJsonArray(value, ClassicShovels::toJsonValue));
                case "queue" -> keys.put(prefix.isEmpty() ? "src-queue" : name, toJsonValue(value));
                case "declarations" -> keys.put(name, toJsonArray(value, ClassicShovels::declaration));
                case "publish_fields" ->
                    properties(value)
                            .forEach((field, fieldValue) ->
                                    keys.put(PUBLISH_FIELDS.getOrDefault(field, field), toJsonValue(fieldValue)));
                case "ack_mode" -> keys.put(name, toJsonString(value.word().replace('_', '-')));
                case "reconnect_delay" ->
                    keys.put(
                            name,
                            value instanceof Digits
                                    ? String.valueOf((long) Math.ceil(Double.parseDouble(value.word())))
                                    : toJsonValue(value));
                default -> keys.put(name, toJsonValue(value));
            }
        });
    }

    /** Converts a shovel's declaration to JSON. It is an AMQP method name, with or without a list of fields. */
    private static String declaration(ErlangTerm term) {
        Map.Entry<String, ErlangTerm> method = property(term);
        Map<String, String> fields = term.isSimple() ? new LinkedHashMap<>() : values(method.getValue());
        fields.put("method", toJsonString(method.getKey()));
        return toJsonObject(fields);
    }

    private static String toJsonValue(ErlangTerm term) {
        if (!term.isSimple()) {
            return toJsonObject(values(term));
        }
        if (term instanceof Digits) {
            return new BigDecimal(term.word()).toString();
        }
        return term instanceof Atom && List.of("true", "false").contains(term.word())
                ? term.word()
                : toJsonString(term.word());
    }

    private static Map<String, String> values(ErlangTerm list) {
        Map<String, String> values = new LinkedHashMap<>();
        properties(list).forEach((key, value) -> values.put(key, toJsonValue(value)));
        return values;
    }

    private static Map<String, ErlangTerm> properties(ErlangTerm list) {
        Map<String, ErlangTerm> properties = new LinkedHashMap<>();
        elements(list).stream()
                .map(ClassicShovels::property)
                .forEach(entry -> properties.put(entry.getKey(), entry.getValue()));
        return properties;
    }

    /** Parses an Erlang proplist entry. A bare key means true, and the type in {key, type, value} is ignored. */
    private static Map.Entry<String, ErlangTerm> property(ErlangTerm term) {
        if (term instanceof Atom) {
            return Map.entry(term.word(), new Atom("true"));
        }
        if (term instanceof Tuple tuple && tuple.elements().size() > 1) {
            List<ErlangTerm> parts = tuple.elements();
            return Map.entry(parts.get(0).word(), parts.get(parts.size() - 1));
        }
        throw new IllegalArgumentException("shovels and their settings should be {key, value}");
    }

    private static List<ErlangTerm> elements(ErlangTerm list) {
        if (list instanceof Sequence sequence) {
            return sequence.elements();
        }
        throw new IllegalArgumentException(
                "shovels, their settings and their declarations should be lists in brackets");
    }

    private static String toJsonArray(ErlangTerm list, Function<ErlangTerm, String> converter) {
        return elements(list).stream().map(converter).collect(Collectors.joining(",", "[", "]"));
    }

    private static String toJsonObject(Map<String, String> members) {
        return members.entrySet().stream()
                .map(entry -> toJsonString(entry.getKey()) + ":" + entry.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String toJsonString(String text) {
        return text.codePoints()
                .mapToObj(c -> c < ' ' || c == '"' || c == '\\' ? "\\u%04x".formatted(c) : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}
