package io.leveret.node.broker.vhost;

import io.leveret.model.ShortString;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EffectivePolicy;
import org.jspecify.annotations.Nullable;

/**
 * Where the dead letters of a queue go. For each of the three settings the queue's argument counts before its policy.
 *
 * @param routingKey replaces the message's routing key; null: the message keeps its own
 * @param isAtLeastOnce whether a message stays until a queue has taken it
 * @param isDelay whether the queue only delays messages, and they did not die
 */
public record DeadLetterTarget(String exchange, @Nullable String routingKey, boolean isAtLeastOnce, boolean isDelay) {
    /** The target for a queue; null if it has no dead-letter exchange. */
    public static @Nullable DeadLetterTarget of(QueueDefinition queue, EffectivePolicy policy) {
        String exchange = stringSetting(queue, policy, PolicyKeys.DEAD_LETTER_EXCHANGE);
        // A policy for all queues must not turn the copies for a passive cluster into dead letters.
        return exchange == null || queue.kind() == QueueKind.STANDBY
                ? null
                : new DeadLetterTarget(
                        exchange,
                        validKeyOrNull(stringSetting(queue, policy, PolicyKeys.DEAD_LETTER_ROUTING_KEY)),
                        "at-least-once".equals(stringSetting(queue, policy, PolicyKeys.DEAD_LETTER_STRATEGY)),
                        DelayQueue.isDelayQueue(queue));
    }

    /** The name, or null if it is missing or too long for a frame. */
    private static @Nullable String validKeyOrNull(@Nullable String key) {
        return key == null || ShortString.fits(key) ? key : null;
    }

    private static @Nullable String stringSetting(QueueDefinition queue, EffectivePolicy policy, String key) {
        return PolicyPrecedence.value(key, queue.arguments(), policy.definition()) instanceof String text ? text : null;
    }
}
