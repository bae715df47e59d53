package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.message.FieldTableCodec;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The bindings of a headers exchange. Compares a binding's arguments with a message's headers: {@code x-match} requires
 * {@code all} (the default) or {@code any} to match. Arguments starting with {@code x-} only count for
 * {@code all-with-x} and {@code any-with-x}. An argument without a value matches any header value. Numbers are compared
 * by value.
 */
final class HeadersTable implements BindingTable {
    private static final String X_MATCH = "x-match";
    private static final Set<String> MATCH_MODES = Set.of("all", "any", "all-with-x", "any-with-x");

    private final Collection<BindingDefinition> bindings;

    HeadersTable(Collection<BindingDefinition> bindings) {
        this.bindings = bindings;
    }

    @Override
    public void match(RoutingInput input, Matches matches) {
        for (BindingDefinition binding : bindings) {
            if (matchesHeaders(binding.arguments(), input.headers())) {
                matches.add(binding.destination());
            }
        }
    }

    private static boolean matchesHeaders(Map<String, Object> args, Map<String, ? extends @Nullable Object> headers) {
        String mode = args.get(X_MATCH) instanceof String text ? text : "all";
        boolean matchesAny = mode.startsWith("any");
        boolean includesXHeaders = mode.endsWith("-with-x");
        for (Map.Entry<String, Object> entry : args.entrySet()) {
            String name = entry.getKey();
            if (name.startsWith("x-") && (!includesXHeaders || name.equals(X_MATCH))) {
                continue;
            }
            boolean isMatch = headers.containsKey(name)
                    && (entry.getValue() == null || HeaderValues.isEqual(entry.getValue(), headers.get(name)));
            if (isMatch == matchesAny) {
                return matchesAny;
            }
        }
        return !matchesAny;
    }

    /** Validates the arguments of a binding. Returns the error message, or empty if they are valid. */
    static Optional<String> validate(Map<String, ? extends @Nullable Object> args) {
        if (!args.containsKey(X_MATCH)) {
            return Optional.empty();
        }
        Object mode = args.get(X_MATCH);
        if (!(mode instanceof String modeName)) {
            return Optional.of("Invalid x-match field type "
                    + FieldTableCodec.typeName(mode) + " (value " + mode
                    + "); expected longstr");
        }
        return MATCH_MODES.contains(modeName)
                ? Optional.empty()
                : Optional.of("Invalid x-match field value <<\"" + modeName
                        + "\">>; expected all, any, all-with-x, or any-with-x");
    }
}
