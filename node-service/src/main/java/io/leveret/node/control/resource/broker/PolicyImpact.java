package io.leveret.node.control.resource.broker;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.queue.QueueSettings;
import java.util.List;

/**
 * Detects the harmful effects that a policy change may have on one queue. Compares the queue's effective settings,
 * which combine the policy with the queue's own arguments. Deterministic.
 */
record PolicyImpact(
        QueueDefinition queue,
        EffectivePolicy oldPolicy,
        EffectivePolicy newPolicy,
        QueueSettings oldSettings,
        QueueSettings newSettings) {
    private static final List<PolicyKey> DISCARDING_LIMITS =
            PolicyKey.matching(key -> key.has(PolicyKey.Trait.DISCARDS) && key.has(PolicyKey.Trait.LOWER_WINS));

    static PolicyImpact of(QueueDefinition queue, EffectivePolicy oldPolicy, EffectivePolicy newPolicy) {
        QueueSettings oldSettings = QueueSettings.of(queue.arguments(), oldPolicy.definition());
        QueueSettings newSettings = QueueSettings.of(queue.arguments(), newPolicy.definition());
        return new PolicyImpact(queue, oldPolicy, newPolicy, oldSettings, newSettings);
    }

    /** Whether the new policy lowers a TTL or limit so that a queue of the given size may lose messages. */
    boolean mayDropMessages(long messages, long bytes) {
        if (deliveryLimit(newSettings) < deliveryLimit(oldSettings) && !newSettings.isAtLeastOnce()) {
            return true; // also for an empty queue, because any later message may fail
        }
        return messages > 0
                && DISCARDING_LIMITS.stream().anyMatch(key -> switch (key) {
                    case MAX_LENGTH -> isLoweredBelow(key, messages);
                    case MAX_LENGTH_BYTES -> isLoweredBelow(key, bytes);
                    case DELIVERY_LIMIT -> false;
                    default -> isLoweredBelow(key, QueueSettings.UNLIMITED);
                });
    }

    private boolean isLoweredBelow(PolicyKey key, long usage) {
        long oldLimit = QueueSettings.limit(key, queue.arguments(), oldPolicy.definition());
        return QueueSettings.limit(key, queue.arguments(), newPolicy.definition()) < Math.min(oldLimit, usage);
    }

    private static long deliveryLimit(QueueSettings settings) {
        long limit = settings.deliveryLimit();
        return limit == QueueSettings.NOT_COUNTED ? QueueSettings.UNLIMITED : limit;
    }

    /** Whether a full queue would now drop confirmed messages instead of refusing new ones. */
    boolean switchesToDropHead() {
        return oldSettings.overflow() != QueueSettings.Overflow.DROP_HEAD
                && newSettings.overflow() == QueueSettings.Overflow.DROP_HEAD
                && !newSettings.allows(QueueSettings.UNLIMITED, QueueSettings.UNLIMITED);
    }

    boolean expiresSooner() {
        return newSettings.expiresMillis() < oldSettings.expiresMillis();
    }

    boolean losesDeadLetters() {
        return (oldSettings.hasDeadLetterExchange() && !newSettings.hasDeadLetterExchange())
                || (oldSettings.isAtLeastOnce() && !newSettings.isAtLeastOnce());
    }

    /** Whether the new policy keeps mirroring but lowers the in-sync minimum or allows unsynchronised promotion. */
    boolean weakensMirroring() {
        MirroringPolicy oldMirroring = oldPolicy.mirroring();
        MirroringPolicy newMirroring = newPolicy.mirroring();
        return oldMirroring != null
                && newMirroring != null
                && (newMirroring.minInSync() < oldMirroring.minInSync()
                        || (newMirroring.isPromotedOnFailure() && !oldMirroring.isPromotedOnFailure())
                        || (newMirroring.isPromotedOnShutdown() && !oldMirroring.isPromotedOnShutdown()));
    }
}
