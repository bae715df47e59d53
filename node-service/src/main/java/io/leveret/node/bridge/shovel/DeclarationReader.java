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

/** Reads the declarations of a static shovel: objects with a {@code method} of AMQP and its fields. */
final class DeclarationReader {
    /** The fields that were not read yet. */
    private final Map<?, ?> fields;

    private DeclarationReader(Map<?, ?> fields) {
        this.fields = new LinkedHashMap<>(fields);
    }

    /**
     * @param given null when the shovel has none at this end
     * @param faults receives what is wrong
     */
    static Declarations read(@Nullable Object given, boolean isSource, List<String> faults) {
        String key = isSource ? "src-declarations" : "dest-declarations";
        List<Declarations.Step> steps = new ArrayList<>();
        if (given instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                try {
                    steps.add(new DeclarationReader(list.get(i) instanceof Map<?, ?> map ? map : Map.of())
                            .step(isSource));
                } catch (IllegalArgumentException e) {
                    faults.add(key + "[" + i + "]: " + e.getMessage());
                }
            }
        } else if (given != null) {
            faults.add(key + " must be a list");
        }
        return new Declarations(List.copyOf(steps));
    }

    private Declarations.Step step(boolean isSource) {
        Declarations.Step step = switch (text("method", "")) {
            case "queue.declare" -> queue(isSource);
            case "exchange.declare" ->
                new Declarations.ExchangeStep(new ExchangeSpec(
                        text("exchange", ""),
                        text("type", "direct"),
                        flag("durable"),
                        flag("auto_delete"),
                        flag("internal"),
                        arguments()));
            case "queue.bind" -> new Declarations.BindingStep(text("exchange", ""), text("queue", ""), true, binding());
            case "exchange.bind" ->
                new Declarations.BindingStep(text("source", ""), text("destination", ""), false, binding());
            default ->
                throw new IllegalArgumentException(
                        "the method must be queue.declare, exchange.declare, queue.bind or exchange.bind");
        };
        fields.values().removeIf(Boolean.FALSE::equals); // such as passive: it asks for nothing
        if (!fields.isEmpty()) {
            throw new IllegalArgumentException("a shovel cannot declare with " + fields.keySet());
        }
        return step;
    }

    private Declarations.Step queue(boolean isSource) {
        String name = text("queue", "");
        if (name.isEmpty()) {
            if (!isSource) {
                throw new IllegalArgumentException("a queue at the destination needs a name");
            }
            fields.remove("exclusive"); // it is in any case
        }
        return new Declarations.QueueStep(
                new SourceSpec.Queue(name, flag("durable"), flag("auto_delete"), arguments()));
    }

    private UpstreamBinding binding() {
        return new UpstreamBinding(text("routing_key", ""), arguments());
    }

    private String text(String name, String otherwise) {
        if (take(name, otherwise) instanceof String text && ShortString.fits(text)) {
            return text;
        }
        throw new IllegalArgumentException(name + " must be a string of up to " + ShortString.BYTES_MAX + " bytes");
    }

    private boolean flag(String name) {
        if (take(name, false) instanceof Boolean flag) {
            return flag;
        }
        throw new IllegalArgumentException(name + " must be true or false");
    }

    @SuppressWarnings("unchecked") // the keys of JSON objects are strings
    private Map<String, Object> arguments() {
        if (take("arguments", Map.of()) instanceof Map<?, ?> map) {
            return (Map<String, Object>) map;
        }
        throw new IllegalArgumentException("arguments must be an object");
    }

    private Object take(String name, Object otherwise) {
        Object value = fields.remove(name);
        return value == null ? otherwise : value;
    }
}
