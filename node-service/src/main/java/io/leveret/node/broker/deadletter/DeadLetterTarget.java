package io.leveret.node.broker.deadletter;

import io.leveret.model.ShortString;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.node.broker.definitions.EffectivePolicy;
import org.jspecify.annotations.Nullable;

/**
 * Where and how a queue sends its dead letters.
 *
 * @param routingKey replaces the message's routing key; null to keep the original
 * @param isAtLeastOnce whether a message stays in the source until a target queue has accepted it
 * @param isDelay whether the source is a delay queue, whose messages are forwarded without death headers
 */
public record DeadLetterTarget(String exchange, @Nullable String routingKey, boolean isAtLeastOnce, boolean isDelay) {
    /** Returns the target of a queue, or null if it has no dead-letter exchange. */
    public static @Nullable DeadLetterTarget of(QueueDefinition queue, EffectivePolicy policy) {
        ResolvedSettings settings = policy.resolve(queue);
        String exchange = settings.string(PolicyKey.DEAD_LETTER_EXCHANGE);
        // A standby queue holds copies for a passive cluster, which a catch-all policy must not dead-letter.
        return exchange == null || queue.kind() == QueueKind.STANDBY
                ? null
                : new DeadLetterTarget(
                        exchange,
                        validKeyOrNull(settings.string(PolicyKey.DEAD_LETTER_ROUTING_KEY)),
                        "at-least-once".equals(settings.string(PolicyKey.DEAD_LETTER_STRATEGY)),
                        queue.type().holdsUntilDue());
    }

    /** Returns the routing key, or null if it is missing or too long for a short string. */
    private static @Nullable String validKeyOrNull(@Nullable String key) {
        return key == null || ShortString.fits(key) ? key : null;
    }
}
