package io.leveret.model.definition;

import io.leveret.model.ShortString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
    /** Maximum length of a policy's regular expression, as a guard against mistakes and abuse. */
    private static final int MAX_PATTERN_LENGTH = 4096;

    private static final String PATTERN_ERROR = "pattern should be regular expression but is invalid: ";
    private static final int LINE_WIDTH = 80;

    private static final Map<String, Check> GENERAL_CHECKS = generalChecks();
    private static final List<Map.Entry<String, Check>> MIRRORING_CHECKS = mirroringChecks();
    private static final Map<String, Check> FEDERATION_CHECKS = federationChecks();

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
        if (pattern.length() > MAX_PATTERN_LENGTH) {
            return Optional.of(PATTERN_ERROR + "longer than " + MAX_PATTERN_LENGTH + " characters");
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
        if (definition.isEmpty()) {
            return Optional.of("no policy provided");
        }
        Map<String, Object> remaining = new TreeMap<>(definition);
        return checkGroup(remaining, GENERAL_CHECKS)
                .or(() -> checkRetryHasDelay(definition))
                .or(() -> checkRetryRange(definition))
                .or(() -> checkMirroring(remaining))
                .or(() -> checkFederation(remaining))
                .or(() -> checkNoUnknownKeys(remaining));
    }

    /** Returns the first error in an operator policy's definition, or empty if it is valid. */
    public static Optional<String> checkOperatorDefinition(Map<String, Object> definition) {
        if (definition.isEmpty()) {
            return Optional.of("no policy provided");
        }
        Map<String, Object> known = new TreeMap<>(definition);
        known.keySet().retainAll(PolicyKeys.OPERATOR);
        Map<String, Object> unknown = new TreeMap<>(definition);
        unknown.keySet().removeAll(PolicyKeys.OPERATOR);
        return checkGroup(known, GENERAL_CHECKS)
                .or(() -> checkRetryRange(definition))
                .or(() -> checkMirroring(known))
                .or(() -> checkNoUnknownKeys(unknown));
    }

    private static Optional<String> checkNoUnknownKeys(Map<String, Object> remaining) {
        if (remaining.isEmpty()) {
            return Optional.empty();
        }
        List<String> pairs = new ArrayList<>();
        remaining.forEach((key, value) -> pairs.add("{" + ErlangText.of(key) + "," + ErlangText.of(value) + "}"));
        return Optional.of("[" + String.join(",", pairs) + "] are not recognised policy settings");
    }

    /** Checks the keys of one group in alphabetical order, and removes them from {@code remaining}. */
    private static Optional<String> checkGroup(Map<String, Object> remaining, Map<String, Check> group) {
        Optional<String> error = Optional.empty();
        for (Map.Entry<String, Object> entry : remaining.entrySet()) {
            Check check = group.get(entry.getKey());
            if (error.isEmpty() && check != null) {
                error = check.validate(entry.getValue());
            }
        }
        remaining.keySet().removeAll(group.keySet());
        return error;
    }

    private static Optional<String> checkMirroring(Map<String, Object> remaining) {
        Map<String, Object> haKeys = new TreeMap<>(remaining);
        haKeys.keySet().removeIf(key -> !key.startsWith("ha-") || !isMirroringKey(key));
        remaining.keySet().removeAll(haKeys.keySet());
        if (haKeys.isEmpty()) {
            return Optional.empty();
        }
        if (!haKeys.containsKey(PolicyKeys.HA_MODE)) {
            return Optional.of(
                    "ha-mode must be specified to specify ha-params, ha-sync-mode or ha-promote-on-shutdown");
        }
        Object modeValue = haKeys.get(PolicyKeys.HA_MODE);
        Optional<HaMode> mode = modeValue instanceof String text ? HaMode.of(text) : Optional.empty();
        if (mode.isEmpty()) {
            return Optional.of(ErlangText.of(modeValue) + " is not a valid ha-mode value");
        }
        Optional<String> error = checkParams(mode.get(), haKeys);
        for (Map.Entry<String, Check> entry : MIRRORING_CHECKS) {
            if (error.isEmpty() && haKeys.containsKey(entry.getKey())) {
                error = entry.getValue().validate(haKeys.get(entry.getKey()));
            }
        }
        return error;
    }

    private static boolean isMirroringKey(String key) {
        return key.equals(PolicyKeys.HA_MODE)
                || key.equals(PolicyKeys.HA_PARAMS)
                || MIRRORING_CHECKS.stream().anyMatch(entry -> entry.getKey().equals(key));
    }

    private static Optional<String> checkParams(HaMode mode, Map<String, Object> haKeys) {
        boolean hasParams = haKeys.containsKey(PolicyKeys.HA_PARAMS);
        Object params = haKeys.get(PolicyKeys.HA_PARAMS);
        String paramsText = hasParams ? ErlangText.of(params) : "none";
        switch (mode) {
            case ALL:
                return hasParams ? Optional.of("ha-mode=\"all\" does not take parameters") : Optional.empty();
            case EXACTLY:
                return hasParams && intAtLeast(1).test(params)
                        ? Optional.empty()
                        : Optional.of("ha-mode=\"exactly\" takes an integer, " + paramsText + " given");
            case NODES:
            default:
                return checkNodes(hasParams ? params : null, paramsText);
        }
    }

    private static Optional<String> checkNodes(@Nullable Object params, String paramsText) {
        if (!(params instanceof List<?> nodes)) {
            return Optional.of("ha-mode=\"nodes\" takes a list, " + paramsText + " given");
        }
        if (nodes.isEmpty()) {
            return Optional.of("ha-mode=\"nodes\" list must be non-empty");
        }
        if (nodes.stream().anyMatch(isString().and(isName().negate()))) {
            return Optional.of("ha-params has a node name that is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        List<?> nonStrings =
                nodes.stream().filter(node -> !(node instanceof String)).toList();
        return nonStrings.isEmpty()
                ? Optional.empty()
                : Optional.of("ha-mode=\"nodes\" takes a list of strings, " + ErlangText.of(nonStrings)
                        + " was not a string");
    }

    private static Optional<String> checkFederation(Map<String, Object> remaining) {
        long keyCount = remaining.keySet().stream()
                .filter(FEDERATION_CHECKS::containsKey)
                .count();
        Optional<String> error = checkGroup(remaining, FEDERATION_CHECKS);
        if (error.isEmpty() && keyCount > 1) {
            return Optional.of("cannot specify federation-upstream, federation-upstream-set "
                    + "or federation-upstream-pattern together");
        }
        return error;
    }

    private static void putDiagnosisCheck(Map<String, Check> checks) {
        put(
                checks,
                PolicyKeys.DIAGNOSIS_PERIOD,
                intAtLeast(0).and(value -> {
                    long millis = ((Number) value).longValue();
                    return millis == 0 || (millis >= 1_000 && millis <= 86_400_000);
                }),
                " is not a valid diagnosis period: use 1000 to 86400000 milliseconds, or 0 for no diagnoses");
    }

    private static Map<String, Check> generalChecks() {
        Map<String, Check> checks = new LinkedHashMap<>();
        put(checks, PolicyKeys.ALTERNATE_EXCHANGE, isName(), " is not a valid alternate exchange name");
        put(checks, PolicyKeys.DEAD_LETTER_EXCHANGE, isName(), " is not a valid dead letter exchange name");
        put(checks, PolicyKeys.DEAD_LETTER_ROUTING_KEY, isName(), " is not a valid dead letter routing key");
        put(
                checks,
                PolicyKeys.DEAD_LETTER_STRATEGY,
                oneOf("at-most-once", "at-least-once"),
                " is not a valid dead letter strategy");
        put(checks, PolicyKeys.MESSAGE_TTL, intAtLeast(0), " is not a valid message TTL");
        put(checks, PolicyKeys.EXPIRES, intAtLeast(1), " is not a valid queue expiry");
        put(checks, PolicyKeys.MAX_LENGTH, intAtLeast(0), " is not a valid maximum length");
        put(checks, PolicyKeys.MAX_LENGTH_BYTES, intAtLeast(0), " is not a valid maximum length in bytes");
        put(checks, PolicyKeys.MAX_IN_MEMORY_LENGTH, intAtLeast(0), " is not a valid maximum memory in bytes");
        put(checks, PolicyKeys.MAX_IN_MEMORY_BYTES, intAtLeast(0), " is not a valid maximum memory in bytes");
        put(
                checks,
                PolicyKeys.DELIVERY_LIMIT,
                intAtLeast(PolicyKeys.NO_DELIVERY_LIMIT),
                " is not a valid delivery limit");
        put(
                checks,
                PolicyKeys.OVERFLOW,
                oneOf("drop-head", "reject-publish", "reject-publish-dlx"),
                " is not a valid overflow value");
        put(checks, PolicyKeys.QUEUE_MODE, oneOf("default", "lazy"), " is not a valid queue-mode value");
        put(
                checks,
                PolicyKeys.QUEUE_VERSION,
                intAtLeast(1).and(value -> ((Number) value).longValue() <= 2),
                " is not a valid queue-version value");
        put(
                checks,
                PolicyKeys.QUEUE_MASTER_LOCATOR,
                oneOf("min-masters", "client-local", "random"),
                " invalid queue-master-locator value");
        put(
                checks,
                PolicyKeys.QUEUE_LEADER_LOCATOR,
                oneOf("client-local", "balanced", "random", "least-leaders"),
                " is not a valid queue leader locator value");
        put(checks, PolicyKeys.MAX_AGE, isString(), " is not a valid max age");
        put(checks, PolicyKeys.STREAM_MAX_SEGMENT_SIZE_BYTES, intAtLeast(0), " is not a valid segment size");
        put(checks, PolicyKeys.STREAM_FILTER_SIZE_BYTES, intAtLeast(0), " is not a valid filter size");
        put(checks, PolicyKeys.CONSUMER_TIMEOUT, intAtLeast(0), " is not a valid consumer timeout");
        putDiagnosisCheck(checks);
        put(checks, PolicyKeys.INITIAL_CLUSTER_SIZE, intAtLeast(1), " is not a valid cluster size");
        put(checks, PolicyKeys.MESSAGE_DEDUPLICATION, Boolean.class::isInstance, " is not true or false");
        put(checks, PolicyKeys.DEDUPLICATION_HEADER, isName(), " is not a valid header name");
        put(checks, PolicyKeys.CACHE_TTL, intAtLeast(1), " is not a valid cache TTL");
        put(
                checks,
                PolicyKeys.CACHE_SIZE,
                intAtLeast(1).and(value -> ((Number) value).longValue() <= PolicyKeys.MAX_CACHE_SIZE),
                " is not a cache size from 1 to " + PolicyKeys.MAX_CACHE_SIZE);
        put(checks, PolicyKeys.TARGET_GROUP_SIZE, intAtLeast(0), " is not a valid target group size");
        addRabbitMq4Checks(checks);
        return checks;
    }

    private static void addRabbitMq4Checks(Map<String, Check> checks) {
        put(
                checks,
                PolicyKeys.CONSUMER_DISCONNECTED_TIMEOUT,
                intAtLeast(0),
                " is not a valid consumer disconnected timeout");
        putRetryCheck(checks, PolicyKeys.DELAYED_RETRY_TYPE, "delayed retry type");
        putRetryCheck(checks, PolicyKeys.DELAYED_RETRY_MIN, "minimum retry delay");
        putRetryCheck(checks, PolicyKeys.DELAYED_RETRY_MAX, "maximum retry delay");
        putRetryCheck(checks, PolicyKeys.DELAYED_RETRY_MULTIPLIER, "retry multiplier");
    }

    private static void putRetryCheck(Map<String, Check> checks, String key, String label) {
        String suffix = " is not a valid " + label + ": " + key + " must be " + DelayedRetry.expectation(key);
        put(checks, key, value -> DelayedRetry.isValid(key, value), suffix);
    }

    /** An operator policy is exempt, because it may override the type of queues that have their own delays. */
    private static Optional<String> checkRetryHasDelay(Map<String, Object> definition) {
        Object type = definition.getOrDefault(PolicyKeys.DELAYED_RETRY_TYPE, DelayedRetry.DISABLED);
        return DelayedRetry.DISABLED.equals(type) || definition.containsKey(PolicyKeys.DELAYED_RETRY_MIN)
                ? Optional.empty()
                : Optional.of("delayed-retry-type needs delayed-retry-min, the first delay in milliseconds");
    }

    private static Optional<String> checkRetryRange(Map<String, Object> definition) {
        return definition.get(PolicyKeys.DELAYED_RETRY_MIN) instanceof Number min
                        && definition.get(PolicyKeys.DELAYED_RETRY_MAX) instanceof Number max
                        && max.longValue() < min.longValue()
                ? Optional.of("delayed-retry-max must be at least delayed-retry-min, but " + max + " is below " + min)
                : Optional.empty();
    }

    private static void put(Map<String, Check> checks, String key, Predicate<Object> isValid, String suffix) {
        checks.put(key, expect(isValid, suffix));
    }

    private static List<Map.Entry<String, Check>> mirroringChecks() {
        return List.of(
                Map.entry(
                        PolicyKeys.HA_SYNC_MODE,
                        expectWithPrefix(
                                oneOf("manual", "automatic"),
                                "ha-sync-mode must be \"manual\" or \"automatic\", got ")),
                Map.entry(PolicyKeys.HA_SYNC_BATCH_SIZE, positiveIntegerCheck(PolicyKeys.HA_SYNC_BATCH_SIZE)),
                Map.entry(PolicyKeys.HA_PROMOTE_ON_SHUTDOWN, promotionCheck(PolicyKeys.HA_PROMOTE_ON_SHUTDOWN)),
                Map.entry(PolicyKeys.HA_PROMOTE_ON_FAILURE, promotionCheck(PolicyKeys.HA_PROMOTE_ON_FAILURE)),
                Map.entry(PolicyKeys.HA_MIN_IN_SYNC, positiveIntegerCheck(PolicyKeys.HA_MIN_IN_SYNC)),
                Map.entry(
                        PolicyKeys.HA_KEEP_UNACKED,
                        expectWithPrefix(Boolean.class::isInstance, "ha-keep-unacked must be true or false, got ")),
                Map.entry(
                        PolicyKeys.HA_REPLACE_LOST,
                        expectWithPrefix(Boolean.class::isInstance, "ha-replace-lost must be true or false, got ")));
    }

    private static Map<String, Check> federationChecks() {
        return Map.of(
                PolicyKeys.FEDERATION_UPSTREAM, expect(isString(), " is not a valid federation upstream name"),
                PolicyKeys.FEDERATION_UPSTREAM_SET, expect(isString(), " is not a valid federation upstream set name"),
                PolicyKeys.FEDERATION_UPSTREAM_PATTERN,
                        expect(
                                value -> value instanceof String pattern
                                        && checkPattern(pattern).isEmpty(),
                                " is not a valid federation upstream pattern"));
    }

    private static Check promotionCheck(String key) {
        return expectWithPrefix(oneOf("always", "when-synced"), key + " must be \"always\" or \"when-synced\", got ");
    }

    private static Check positiveIntegerCheck(String key) {
        return value -> intAtLeast(1).test(value)
                ? Optional.empty()
                : Optional.of(key + " takes an integer greater than 0, " + ErlangText.of(value) + " given");
    }

    private static Check expect(Predicate<Object> isValid, String message) {
        return value -> isValid.test(value) ? Optional.empty() : Optional.of(ErlangText.of(value) + message);
    }

    private static Check expectWithPrefix(Predicate<Object> isValid, String message) {
        return value -> isValid.test(value) ? Optional.empty() : Optional.of(message + ErlangText.of(value));
    }

    private static Predicate<Object> isString() {
        return String.class::isInstance;
    }

    /** Returns a predicate that accepts valid exchange names and routing keys. */
    private static Predicate<Object> isName() {
        return value -> value instanceof String text && ShortString.fits(text);
    }

    private static Predicate<Object> oneOf(String... allowed) {
        return value -> value instanceof String text && List.of(allowed).contains(text);
    }

    private static Predicate<Object> intAtLeast(long min) {
        return value -> (value instanceof Long || value instanceof Integer || value instanceof Short)
                && ((Number) value).longValue() >= min;
    }

    /** Validates the value of one key. */
    @FunctionalInterface
    private interface Check {
        Optional<String> validate(@Nullable Object value);
    }
}
