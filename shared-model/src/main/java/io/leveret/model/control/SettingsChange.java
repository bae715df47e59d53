package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One effect of a change of the definitions, which is the same for a group of objects.
 *
 * @param vhost the vhost of the group; empty for an effect on users that concerns no single vhost
 * @param kind {@code queue}, {@code exchange}, {@code policy}, {@code operator_policy}, {@code shovel},
 *     {@code federation_link}, {@code user} or {@code vhost}
 * @param effect {@code lost}, {@code changed} or {@code gained} for keys; {@code unroutable} if dead letters would
 *     reach no other queue, or an alternate exchange leads to none; otherwise {@code deleted}, {@code ineffective} or
 *     {@code affected}
 * @param count the number of objects in the group
 * @param names the first ten of their names
 * @param keys the changed keys that cause the effect; empty unless it is {@code lost}, {@code changed} or {@code
 *     gained}
 * @param isRisky whether the change can discard messages, or reduces the protection against losses or duplicates
 * @param sentence a description for users, without a full stop; its wording may change
 * @param behaviour a stable code for what the objects will do, such as {@code refuses_publishes}; absent from a node
 *     before release 1.4.0
 * @param severity how much the effect matters; for a node before release 1.4.0, it is derived from {@code risky}
 * @param reasons the reasons for dead-lettering that the effect concerns, as in {@code x-death}; absent for other
 *     effects
 */
public record SettingsChange(
        String vhost,
        String kind,
        String effect,
        int count,
        List<String> names,
        List<KeyChange> keys,
        @JsonProperty("risky") boolean isRisky,
        String sentence,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String behaviour,
        Severity severity,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> reasons) {
    public static final String QUEUE = "queue";
    public static final String EXCHANGE = "exchange";
    public static final String POLICY = "policy";
    public static final String OPERATOR_POLICY = "operator_policy";
    public static final String SHOVEL = "shovel";
    public static final String FEDERATION_LINK = "federation_link";
    public static final String USER = "user";
    public static final String VHOST = "vhost";

    public static final String LOST = "lost";
    public static final String CHANGED = "changed";
    public static final String GAINED = "gained";
    public static final String UNROUTABLE = "unroutable";
    public static final String DELETED = "deleted";
    public static final String INEFFECTIVE = "ineffective";
    public static final String AFFECTED = "affected";

    public SettingsChange {
        // Both are absent before release 1.4.0.
        severity = Objects.requireNonNullElse(severity, assumedSeverity(isRisky));
        reasons = Objects.requireNonNullElse(reasons, List.of());
    }

    /** Creates an effect without a behaviour, as a node before release 1.4.0 reports it. */
    @SuppressWarnings("ParameterNumber") // released signature
    public SettingsChange(
            String vhost,
            String kind,
            String effect,
            int count,
            List<String> names,
            List<KeyChange> keys,
            boolean isRisky,
            String sentence) {
        this(vhost, kind, effect, count, names, keys, isRisky, sentence, null, assumedSeverity(isRisky), List.of());
    }

    /** An older node does not say whether a risky change loses messages, so this assumes that it does. */
    private static Severity assumedSeverity(boolean isRisky) {
        return isRisky ? Severity.MESSAGE_LOSS : Severity.INFO;
    }

    /** Returns the heading for the severity. A node before release 1.4.0 reports only whether an effect is risky. */
    public String label() {
        if (behaviour == null) {
            return isRisky ? "Risk" : "Effect";
        }
        return severity.label();
    }

    /** Returns the names to show with the sentence, which is none if it already quotes them all. */
    public List<String> namesBeyondSentence() {
        return names.stream().allMatch(name -> sentence.contains("'" + name + "'")) ? List.of() : names;
    }

    public boolean has(Behaviour expected) {
        return expected.code().equals(behaviour);
    }

    /**
     * The effective value of one key before and after a change.
     *
     * @param key the policy key
     * @param before the old value, if any
     * @param after the new value, if any
     * @param oldPolicy the policy or operator policy that provides the old value; absent for an argument
     * @param newPolicy the policy or operator policy that provides the new value; absent for an argument
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record KeyChange(
            String key,
            @Nullable Object before,
            @Nullable Object after,
            @JsonProperty("old_policy") @Nullable String oldPolicy,
            @JsonProperty("new_policy") @Nullable String newPolicy) {}
}
