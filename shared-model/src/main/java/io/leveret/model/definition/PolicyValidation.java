package io.leveret.model.definition;

import io.leveret.model.EditDistance;
import io.leveret.model.FieldNames;
import io.leveret.model.ShortString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates policies for the management UI, the HTTP API, the command line and imports. The error messages are those of
 * RabbitMQ, which writes values as Erlang terms ({@code <<"x">>} for a string).
 *
 * <p>The keys are checked in groups: first the general keys in alphabetical order, then the mirroring keys, then those
 * of federation. The message names the first error. Unknown keys are only reported when all known keys are valid.
 */
public final class PolicyValidation {
    private static final String PATTERN_ERROR = "pattern should be regular expression but is invalid: ";
    private static final int LINE_WIDTH = 80;
    private static final int MAX_SUGGESTIONS = 5;

    private static final List<PolicyKey> MIRRORING = PolicyKey.matching(PolicyKey::isMirroring);
    private static final List<PolicyKey> FEDERATION = sorted(PolicyKey::isFederation);
    private static final List<PolicyKey> GENERAL = sorted(key -> !MIRRORING.contains(key) && !FEDERATION.contains(key));

    private PolicyValidation() {}

    /** Returns the first error in a policy, or empty if it is valid. */
    public static Optional<String> check(PolicyDefinition policy) {
        return checkPolicyPattern(policy.pattern()).or(() -> checkDefinition(policy.definition()));
    }

    /** Returns the first error in an operator policy, or empty if it is valid. */
    public static Optional<String> checkOperator(PolicyDefinition policy) {
        return checkPolicyPattern(policy.pattern()).or(() -> checkOperatorDefinition(policy.definition()));
    }

    /** Formats a validation error for the HTTP API and the command line. */
    public static String refusal(String error) {
        return "Validation failed\n\n" + error + "\n";
    }

    /** Returns the error in an apply-to value, or empty if it is valid. */
    public static Optional<String> checkApplyTo(String text) {
        return ApplyTo.of(text).isPresent()
                ? Optional.empty()
                : Optional.of("apply-to '" + text + "' unrecognised; should be 'queues', 'exchanges' or 'all'");
    }

    /** Returns the error in a pattern, or empty if it is valid. */
    public static Optional<String> checkPattern(String pattern) {
        if (pattern.length() > PolicyValueType.PATTERN.max()) {
            return Optional.of(PATTERN_ERROR + "longer than " + PolicyValueType.PATTERN.max() + " characters");
        }
        return BoundedPattern.validate(pattern).map(PolicyValidation::formatError);
    }

    /**
     * Validates a new policy's pattern, and also rejects one that might overflow the stack. Policies affect failover,
     * so the pattern must give the same result on every node.
     */
    public static Optional<String> checkPolicyPattern(String pattern) {
        return checkPattern(pattern)
                .or(() -> BoundedPattern.validateDepth(pattern).map(PolicyValidation::formatError));
    }

    private static String formatError(BoundedPattern.PatternError error) {
        String messagePart = "{\"" + error.message() + "\",";
        String indexPart = error.index() + "}";
        boolean fits = PATTERN_ERROR.length() + messagePart.length() + indexPart.length() <= LINE_WIDTH;
        return PATTERN_ERROR + messagePart + (fits ? "" : "\n" + " ".repeat(PATTERN_ERROR.length() + 1)) + indexPart;
    }

    /** Returns the first error in a policy's definition, or empty if it is valid. */
    public static Optional<String> checkDefinition(Map<String, Object> definition) {
        return checkDefinition(definition, false);
    }

    /** Returns the first error in an operator policy's definition, or empty if it is valid. */
    public static Optional<String> checkOperatorDefinition(Map<String, Object> definition) {
        return checkDefinition(definition, true);
    }

    private static Optional<String> checkDefinition(Map<String, Object> definition, boolean isOperator) {
        if (definition.isEmpty()) {
            return Optional.of("no policy provided");
        }
        Map<PolicyKey, Object> known = new EnumMap<>(PolicyKey.class);
        List<String> unknown = new ArrayList<>();
        PolicyValues.parse(definition).forEach((name, value) -> {
            PolicyKey key = PolicyKey.of(name);
            if (key == null || (isOperator && !key.has(PolicyKey.Trait.OPERATOR))) {
                unknown.add("{" + ErlangText.of(name) + "," + ErlangText.of(value) + "}");
            } else {
                known.put(key, value);
            }
        });
        boolean inherits = PolicyInheritance.inherits(definition);
        return checkValues(known, GENERAL)
                .or(() -> (isOperator || inherits) ? Optional.empty() : checkRetryHasDelay(known))
                .or(() -> checkRetryRange(known))
                .or(() -> checkMirroring(known, inherits))
                .or(() -> checkValues(known, FEDERATION))
                .or(() -> checkSingleUpstream(known))
                .or(() -> unknown.isEmpty()
                        ? Optional.empty()
                        : Optional.of("[" + String.join(",", unknown) + "] are not recognised policy settings"
                                + suggestKeys(definition.keySet(), isOperator)));
    }

    /** Suggests the closest key for each name that no policy accepts, or returns an empty string. */
    private static String suggestKeys(Set<String> names, boolean isOperator) {
        List<PolicyKey> candidates = PolicyKey.matching(
                key -> isOperator ? key.has(PolicyKey.Trait.OPERATOR) : !key.has(PolicyKey.Trait.ARGUMENT_ONLY));
        List<String> suggestions = names.stream()
                .filter(name -> PolicyKey.of(name) == null)
                .sorted()
                .limit(MAX_SUGGESTIONS)
                .flatMap(name -> candidates.stream()
                        .filter(key -> FieldNames.resembles(name, key.key())
                                || FieldNames.resembles(name, key.argument())
                                || key.key().endsWith("-" + name))
                        .min(Comparator.comparingInt(key -> EditDistance.between(name, key.key())))
                        .stream())
                .map(PolicyKey::key)
                .distinct()
                .toList();
        return suggestions.isEmpty() ? "" : ". Did you mean " + String.join(" and ", suggestions) + "?";
    }

    private static List<PolicyKey> sorted(Predicate<PolicyKey> filter) {
        return PolicyKey.matching(filter).stream()
                .sorted(Comparator.comparing(PolicyKey::key))
                .toList();
    }

    private static Optional<String> checkValues(Map<PolicyKey, Object> definition, List<PolicyKey> keys) {
        return keys.stream()
                .filter(key -> definition.containsKey(key) && !key.type().accepts(definition.get(key)))
                .findFirst()
                .map(key -> key.formatError(definition.get(key)));
    }

    private static Optional<String> checkMirroring(Map<PolicyKey, Object> definition, boolean inherits) {
        // Inherited ha-mode and own ha-params might not fit together, which would end the mirroring.
        List<PolicyKey> needingMode = inherits ? List.of(PolicyKey.HA_PARAMS) : MIRRORING;
        if (!definition.containsKey(PolicyKey.HA_MODE) && needingMode.stream().anyMatch(definition::containsKey)) {
            return Optional.of(
                    "ha-mode must be specified to specify ha-params, ha-sync-mode or ha-promote-on-shutdown");
        }
        Optional<HaMode> mode =
                definition.get(PolicyKey.HA_MODE) instanceof String text ? HaMode.of(text) : Optional.empty();
        return mode.flatMap(valid -> checkParams(valid, definition)).or(() -> checkValues(definition, MIRRORING));
    }

    private static Optional<String> checkParams(HaMode mode, Map<PolicyKey, Object> definition) {
        boolean hasParams = definition.containsKey(PolicyKey.HA_PARAMS);
        Object params = definition.get(PolicyKey.HA_PARAMS);
        String paramsText = hasParams ? ErlangText.of(params) : "none";
        return switch (mode) {
            case ALL -> hasParams ? Optional.of("ha-mode=\"all\" does not take parameters") : Optional.empty();
            case EXACTLY ->
                (params instanceof Number && PolicyKey.HA_PARAMS.type().accepts(params))
                        ? Optional.empty()
                        : Optional.of("ha-mode=\"exactly\" takes an integer, " + paramsText + " given");
            case NODES -> checkNodes(params, paramsText);
        };
    }

    private static Optional<String> checkNodes(@Nullable Object params, String paramsText) {
        if (!(params instanceof List<?> nodes)) {
            return Optional.of("ha-mode=\"nodes\" takes a list, " + paramsText + " given");
        }
        if (nodes.isEmpty()) {
            return Optional.of("ha-mode=\"nodes\" list must be non-empty");
        }
        if (nodes.stream().anyMatch(node -> node instanceof String name && !ShortString.fits(name))) {
            return Optional.of("ha-params has a node name that is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        List<?> nonStrings =
                nodes.stream().filter(node -> !(node instanceof String)).toList();
        return nonStrings.isEmpty()
                ? Optional.empty()
                : Optional.of("ha-mode=\"nodes\" takes a list of strings, " + ErlangText.of(nonStrings)
                        + " was not a string");
    }

    private static Optional<String> checkSingleUpstream(Map<PolicyKey, Object> definition) {
        return FEDERATION.stream().filter(definition::containsKey).count() > 1
                ? Optional.of("cannot specify federation-upstream, federation-upstream-set "
                        + "or federation-upstream-pattern together")
                : Optional.empty();
    }

    /** Operator policies and inheriting policies are exempt, because the delays may come from elsewhere. */
    private static Optional<String> checkRetryHasDelay(Map<PolicyKey, Object> definition) {
        Object type = definition.getOrDefault(PolicyKey.DELAYED_RETRY_TYPE, DelayedRetry.DISABLED);
        return DelayedRetry.DISABLED.equals(type) || definition.containsKey(PolicyKey.DELAYED_RETRY_MIN)
                ? Optional.empty()
                : Optional.of("delayed-retry-type needs delayed-retry-min, the first delay in milliseconds");
    }

    private static Optional<String> checkRetryRange(Map<PolicyKey, Object> definition) {
        return definition.get(PolicyKey.DELAYED_RETRY_MIN) instanceof Number min
                        && definition.get(PolicyKey.DELAYED_RETRY_MAX) instanceof Number max
                        && max.longValue() < min.longValue()
                ? Optional.of("delayed-retry-max must be at least delayed-retry-min, but " + max + " is below " + min)
                : Optional.empty();
    }
}
