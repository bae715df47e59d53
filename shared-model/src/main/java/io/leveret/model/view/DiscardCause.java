package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The setting that is responsible for a discard, as it was at that time.
 *
 * @param source {@code policy}, {@code operator_policy}, {@code argument}, {@code message} for a property of the
 *     message, {@code queue} for a property of the queue, or {@code unset} if the message was discarded because the
 *     setting is missing
 * @param policy the name of the policy or operator policy; absent for other sources
 * @param key the policy key, argument or property
 * @param value its value; absent if it is unset. For a property, only the sample of a message that was read has it.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DiscardCause(
        String source,
        @Nullable String policy,
        String key,
        @Nullable String value) {
    public static final String POLICY = "policy";
    public static final String OPERATOR_POLICY = "operator_policy";
    public static final String ARGUMENT = "argument";
    public static final String MESSAGE = "message";
    public static final String QUEUE = "queue";
    public static final String UNSET = "unset";

    /** Returns the cause for a message that has expired by its own TTL. */
    public static DiscardCause ofExpiration(@Nullable String millis) {
        return new DiscardCause(MESSAGE, null, "expiration", millis);
    }

    /** Returns the cause as users without the {@code read} permission may see it. */
    public DiscardCause withoutMessageContent() {
        return source.equals(MESSAGE) ? new DiscardCause(source, null, key, null) : this;
    }

    /** Returns a phrase such as {@code max-length = 10 in policy 'caps'}. */
    public String describe() {
        String setting = value == null ? key : key + " = " + (value.isEmpty() ? "''" : value);
        return switch (source) {
            case POLICY -> setting + " in policy '" + policy + "'";
            case OPERATOR_POLICY -> setting + " in operator policy '" + policy + "'";
            case ARGUMENT -> "argument " + setting;
            case MESSAGE -> "message property " + setting;
            case QUEUE -> "queue property " + setting;
            case UNSET -> "no " + key;
            default -> setting;
        };
    }
}
