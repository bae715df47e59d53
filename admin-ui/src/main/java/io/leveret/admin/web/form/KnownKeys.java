package io.leveret.admin.web.form;

import io.leveret.admin.web.form.DefinitionRow.Type;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.PolicyPrecedence;
import java.util.Set;

/** The value types of policy keys and of the corresponding {@code x-} arguments. Deterministic. */
public final class KnownKeys {
    private static final Set<String> NUMERIC_KEYS = Set.of(
            PolicyKeys.HA_SYNC_BATCH_SIZE,
            PolicyKeys.HA_MIN_IN_SYNC,
            PolicyKeys.CONSUMER_TIMEOUT,
            PolicyKeys.DIAGNOSIS_PERIOD,
            PolicyKeys.CONSUMER_DISCONNECTED_TIMEOUT,
            PolicyKeys.DELAYED_RETRY_MIN,
            PolicyKeys.DELAYED_RETRY_MAX,
            PolicyKeys.DELAYED_RETRY_MULTIPLIER,
            PolicyKeys.CACHE_SIZE,
            PolicyKeys.CACHE_TTL,
            PolicyKeys.QUEUE_VERSION,
            PolicyKeys.STREAM_MAX_SEGMENT_SIZE_BYTES,
            PolicyKeys.STREAM_FILTER_SIZE_BYTES,
            PolicyKeys.INITIAL_CLUSTER_SIZE,
            PolicyKeys.TARGET_GROUP_SIZE);

    private KnownKeys() {}

    /** Returns the value type of a policy key. That of {@code ha-params} depends on the policy's {@code haMode}. */
    public static Type policyKeyType(String key, String haMode) {
        return switch (key) {
            case PolicyKeys.HA_PARAMS ->
                haMode.equals("nodes") ? Type.LIST : haMode.equals("exactly") ? Type.NUMBER : Type.STRING;
            case PolicyKeys.HA_REPLACE_LOST, PolicyKeys.HA_KEEP_UNACKED, PolicyKeys.MESSAGE_DEDUPLICATION ->
                Type.BOOLEAN;
            default -> NUMERIC_KEYS.contains(key) || PolicyKeys.LIMITS.contains(key) ? Type.NUMBER : Type.STRING;
        };
    }

    /** Returns the type of an argument, or String if the argument is unknown. */
    static Type argumentType(String key) {
        return switch (key) {
            case "x-max-priority", "x-quorum-initial-group-size", PolicyKeys.CACHE_SIZE, PolicyKeys.CACHE_TTL ->
                Type.NUMBER;
            case "x-single-active-consumer", PolicyKeys.MESSAGE_DEDUPLICATION -> Type.BOOLEAN;
            default ->
                key.startsWith(PolicyPrecedence.ARGUMENT_PREFIX)
                        ? policyKeyType(key.substring(PolicyPrecedence.ARGUMENT_PREFIX.length()), "")
                        : Type.STRING;
        };
    }
}
