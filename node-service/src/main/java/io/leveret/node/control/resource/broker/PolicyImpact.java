package io.leveret.node.control.resource.broker;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.queue.QueueSettings;
import org.jspecify.annotations.Nullable;

/**
 * Detects the harmful effects that a policy change may have on one queue. Compares the queue's effective settings,
 * which combine the policy with the queue's own arguments. Deterministic.
 */
record PolicyImpact(
        QueueSettings oldSettings,
        QueueSettings newSettings,
        @Nullable MirroringPolicy oldMirroring,
        @Nullable MirroringPolicy newMirroring) {

    static PolicyImpact of(QueueDefinition queue, EffectivePolicy oldPolicy, EffectivePolicy newPolicy) {
        return new PolicyImpact(
                QueueSettings.of(queue.arguments(), oldPolicy.definition()),
                QueueSettings.of(queue.arguments(), newPolicy.definition()),
                oldPolicy.mirroring(),
                newPolicy.mirroring());
    }

    /** Whether the new policy lowers a TTL or limit so that a queue of the given size may lose messages. */
    boolean mayDropMessages(long messages, long bytes) {
        return messages > 0
                && (expiresSooner()
                        || newSettings.messageTtlMillis() < oldSettings.messageTtlMillis()
                        || deliveryLimit(newSettings) < deliveryLimit(oldSettings)
                        || newSettings.maxLength() < Math.min(oldSettings.maxLength(), messages)
                        || newSettings.maxLengthBytes() < Math.min(oldSettings.maxLengthBytes(), bytes));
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
        return oldMirroring != null
                && newMirroring != null
                && (newMirroring.minInSync() < oldMirroring.minInSync()
                        || (newMirroring.isPromotedOnFailure() && !oldMirroring.isPromotedOnFailure())
                        || (newMirroring.isPromotedOnShutdown() && !oldMirroring.isPromotedOnShutdown()));
    }
}
