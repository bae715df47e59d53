package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of effective settings that is the same for a group of queues or exchanges.
 *
 * @param vhost the vhost of the group
 * @param kind {@code queue} or {@code exchange}
 * @param effect {@code lost}, {@code changed} or {@code gained} for keys, or {@code unroutable} if dead letters would
 *     reach no other queue, or an alternate exchange leads to none
 * @param count the number of queues or exchanges in the group
 * @param names the first ten of their names
 * @param keys the keys that change; empty if the effect is {@code unroutable}
 * @param isRisky whether the change can discard messages, or reduces the protection against losses or duplicates
 * @param sentence a description for users, without a full stop; its wording may change
 */
public record SettingsChange(
        String vhost,
        String kind,
        String effect,
        int count,
        List<String> names,
        List<KeyChange> keys,
        @JsonProperty("risky") boolean isRisky,
        String sentence) {
    public static final String QUEUE = "queue";
    public static final String EXCHANGE = "exchange";

    public static final String LOST = "lost";
    public static final String CHANGED = "changed";
    public static final String GAINED = "gained";
    public static final String UNROUTABLE = "unroutable";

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
