package io.leveret.node.control.resource.broker;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.queue.QueueSettings;
import org.jspecify.annotations.Nullable;

/**
 * The harm that another effective policy may do to one queue. It compares the settings that the leader would work with,
 * so the queue's arguments count, too. Pure.
 */
record PolicyImpact(
        QueueSettings old,
        QueueSettings next,
        @Nullable MirroringPolicy oldMirroring,
        @Nullable MirroringPolicy nextMirroring) {

    static PolicyImpact of(QueueDefinition queue, EffectivePolicy old, EffectivePolicy next) {
        return new PolicyImpact(
                QueueSettings.of(queue.arguments(), old.definition()),
                QueueSettings.of(queue.arguments(), next.definition()),
                old.mirroring(),
                next.mirroring());
    }

    /** Whether a lower limit may remove messages from a queue that holds so much. */
    boolean cuts(long messages, long bytes) {
        return messages > 0
                && (expiresSooner()
                        || next.messageTtlMillis() < old.messageTtlMillis()
                        || next.returnsMax() < old.returnsMax()
                        || next.lengthMax() < Math.min(old.lengthMax(), messages)
                        || next.lengthBytesMax() < Math.min(old.lengthBytesMax(), bytes));
    }

    /** Whether the full queue would drop confirmed messages, where it refused new ones before. */
    boolean beginsToDrop() {
        return old.overflow() != QueueSettings.Overflow.DROP_HEAD
                && next.overflow() == QueueSettings.Overflow.DROP_HEAD
                && !next.allows(QueueSettings.UNLIMITED, QueueSettings.UNLIMITED);
    }

    boolean expiresSooner() {
        return next.expiresMillis() < old.expiresMillis();
    }

    boolean losesDeadLetters() {
        return (old.isDeadLettering() && !next.isDeadLettering()) || (old.isAtLeastOnce() && !next.isAtLeastOnce());
    }

    /** The end of mirroring does not count, because the preview shows it as dropped mirrors. */
    boolean weakensMirroring() {
        return oldMirroring != null
                && nextMirroring != null
                && (nextMirroring.minInSync() < oldMirroring.minInSync()
                        || (nextMirroring.isPromotedOnFailure() && !oldMirroring.isPromotedOnFailure())
                        || (nextMirroring.isPromotedOnShutdown() && !oldMirroring.isPromotedOnShutdown()));
    }
}
