package io.leveret.node.bridge.shovel;

import io.leveret.model.ShortString;
import io.leveret.node.bridge.plan.Declarations;
import io.leveret.node.bridge.plan.ExchangeSpec;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses the declarations of a static shovel: JSON objects with an AMQP {@code method} and its fields. */
final class DeclarationReader {
    /** The fields that have not been read yet. */
    private final Map<?, ?> fields;

    private DeclarationReader(Map<?, ?> fields) {
        this.fields = new LinkedHashMap<>(fields);
    }

    /** Parses the source or target declarations, which may be null. Adds validation errors to {@code errors}. */
    static Declarations read(@Nullable Object declarations, boolean isSource, List<String> errors) {
        String key = isSource ? "src-declarations" : "dest-declarations";
        List<Declarations.Step> steps = new ArrayList<>();
        if (declarations instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                try {
                    steps.add(new DeclarationReader(list.get(i) instanceof Map<?, ?> map ? map : Map.of())
                            .readStep(isSource));
                } catch (IllegalArgumentException e) {
                    errors.add(key + "[" + i + "]: " + e.getMessage());
                }
            }
        } else if (declarations != null) {
            errors.add(key + " must be a list");
        }
        return new Declarations(List.copyOf(steps));
    }

    private Declarations.Step readStep(boolean isSource) {
        Declarations.Step step = switch (readString("method", "")) {
            case "queue.declare" -> readQueue(isSource);
            case "exchange.declare" ->
                new Declarations.ExchangeStep(new ExchangeSpec(
                        readString("exchange", ""),
                        readString("type", "direct"),
                        readFlag("durable"),
                        readFlag("auto_delete"),
                        readFlag("internal"),
                        readArguments()));
            case "queue.bind" ->
                new Declarations.BindingStep(readString("exchange", ""), readString("queue", ""), true, readBinding());
            case "exchange.bind" ->
                new Declarations.BindingStep(
                        readString("source", ""), readString("destination", ""), false, readBinding());
            default ->
                throw new IllegalArgumentException(
                        "the method must be queue.declare, exchange.declare, queue.bind or exchange.bind");
        };
        fields.values().removeIf(Boolean.FALSE::equals); // flags that are off, such as passive, have no effect
        if (!fields.isEmpty()) {
            throw new IllegalArgumentException("a shovel cannot declare with " + fields.keySet());
        }
        return step;
    }

    private Declarations.Step readQueue(boolean isSource) {
        String name = readString("queue", "");
        if (name.isEmpty()) {
            if (!isSource) {
                throw new IllegalArgumentException("a queue at the destination needs a name");
            }
            fields.remove("exclusive"); // an unnamed queue is always exclusive
        }
        return new Declarations.QueueStep(
                new SourceSpec.Queue(name, readFlag("durable"), readFlag("auto_delete"), readArguments()));
    }

    private UpstreamBinding readBinding() {
        return new UpstreamBinding(readString("routing_key", ""), readArguments());
    }

    private String readString(String name, String defaultValue) {
        if (removeField(name, defaultValue) instanceof String text && ShortString.fits(text)) {
            return text;
        }
        throw new IllegalArgumentException(name + " must be a string of up to " + ShortString.BYTES_MAX + " bytes");
    }

    private boolean readFlag(String name) {
        if (removeField(name, false) instanceof Boolean flag) {
            return flag;
        }
        throw new IllegalArgumentException(name + " must be true or false");
    }

    @SuppressWarnings("unchecked") // the keys of JSON objects are strings
    private Map<String, Object> readArguments() {
        if (removeField("arguments", Map.of()) instanceof Map<?, ?> map) {
            return (Map<String, Object>) map;
        }
        throw new IllegalArgumentException("arguments must be an object");
    }

    private Object removeField(String name, Object defaultValue) {
        Object value = fields.remove(name);
        return value == null ? defaultValue : value;
    }
}
