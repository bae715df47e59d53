package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.message.FieldTableCodec;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The bindings of a headers exchange. The arguments of a binding are compared with the headers of a message.
 * {@code x-match} says how many must match: {@code all}, which is the default, or {@code any}. Arguments whose names
 * begin with {@code x-} count only with {@code all-with-x} and {@code any-with-x}. An argument without a value matches
 * any value of the header. Numbers match when their values are equal.
 */
final class HeadersTable implements BindingTable {
    private static final String X_MATCH = "x-match";
    private static final Set<String> RULES = Set.of("all", "any", "all-with-x", "any-with-x");

    private final Collection<BindingDefinition> bindings;

    HeadersTable(Collection<BindingDefinition> bindings) {
        this.bindings = bindings;
    }

    @Override
    public void match(RoutingInput keys, Matches matches) {
        for (BindingDefinition binding : bindings) {
            if (fits(binding.arguments(), keys.headers())) {
                matches.add(binding.destination());
            }
        }
    }

    private static boolean fits(Map<String, Object> arguments, Map<String, ? extends @Nullable Object> headers) {
        String rule = arguments.get(X_MATCH) instanceof String text ? text : "all";
        boolean isAny = rule.startsWith("any");
        boolean isWithX = rule.endsWith("-with-x");
        for (Map.Entry<String, Object> each : arguments.entrySet()) {
            String name = each.getKey();
            if (name.startsWith("x-") && (!isWithX || name.equals(X_MATCH))) {
                continue;
            }
            boolean isFit = headers.containsKey(name)
                    && (each.getValue() == null || HeaderValues.isEqual(each.getValue(), headers.get(name)));
            if (isFit == isAny) {
                return isAny;
            }
        }
        return !isAny;
    }

    /** The fault in the arguments of a binding to a headers exchange, as a sentence; empty if they are valid. */
    static Optional<String> fault(Map<String, ? extends @Nullable Object> arguments) {
        if (!arguments.containsKey(X_MATCH)) {
            return Optional.empty();
        }
        Object rule = arguments.get(X_MATCH);
        if (!(rule instanceof String word)) {
            return Optional.of("Invalid x-match field type "
                    + FieldTableCodec.typeName(rule) + " (value " + rule
                    + "); expected longstr");
        }
        return RULES.contains(word)
                ? Optional.empty()
                : Optional.of("Invalid x-match field value <<\"" + word
                        + "\">>; expected all, any, all-with-x, or any-with-x");
    }
}
