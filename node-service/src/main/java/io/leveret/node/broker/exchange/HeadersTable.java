package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.message.FieldTableCodec;
import java.util.Collection;
import java.util.List;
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
    private static final String WITH_X = "-with-x";
    private static final Set<String> MATCH_MODES = Set.of("all", "any", "all-with-x", "any-with-x");

    private final Collection<BindingDefinition> bindings;

    HeadersTable(Collection<BindingDefinition> bindings) {
        this.bindings = bindings;
    }

    @Override
    public void match(RoutingInput input, Matches matches) {
        for (BindingDefinition binding : bindings) {
            if (matchesHeaders(binding.arguments(), input.headers())) {
                matches.add(binding);
            }
        }
    }

    private static boolean matchesHeaders(Map<String, Object> args, Map<String, ? extends @Nullable Object> headers) {
        String mode = modeOf(args);
        boolean matchesAny = mode.startsWith("any");
        boolean includesXHeaders = mode.endsWith(WITH_X);
        for (Map.Entry<String, Object> entry : args.entrySet()) {
            if (isCondition(entry.getKey(), includesXHeaders) && isMet(entry, headers) == matchesAny) {
                return matchesAny;
            }
        }
        return !matchesAny;
    }

    /** Returns the names of the binding arguments that the headers do not satisfy. */
    static List<String> unmetConditions(Map<String, Object> args, Map<String, ? extends @Nullable Object> headers) {
        boolean includesXHeaders = modeOf(args).endsWith(WITH_X);
        return args.entrySet().stream()
                .filter(entry -> isCondition(entry.getKey(), includesXHeaders) && !isMet(entry, headers))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static String modeOf(Map<String, Object> args) {
        return args.get(X_MATCH) instanceof String text ? text : "all";
    }

    private static boolean isCondition(String name, boolean includesXHeaders) {
        return !name.startsWith("x-") || (includesXHeaders && !name.equals(X_MATCH));
    }

    private static boolean isMet(Map.Entry<String, Object> condition, Map<String, ? extends @Nullable Object> headers) {
        String name = condition.getKey();
        return headers.containsKey(name)
                && (condition.getValue() == null || HeaderValues.isEqual(condition.getValue(), headers.get(name)));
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
