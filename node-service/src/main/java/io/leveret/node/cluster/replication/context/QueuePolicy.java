package io.leveret.node.cluster.replication.context;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.replication.core.LeaderSettings;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import org.jspecify.annotations.Nullable;

/**
 * A queue's effective settings, derived from its arguments and its policy.
 *
 * @param isPaused whether an operator has paused deliveries; the end time is applied in the metadata
 */
public record QueuePolicy(
        QueueSettings queue,
        LeaderSettings replication,
        boolean isLazy,
        QueueMode mode,
        DuplicateSettings duplicates,
        boolean recordsAge,
        boolean replicatesDeadLetters,
        boolean isPaused) {
    /** Returns a copy for the vhost's role in cross-cluster replication, and for an operator's pause. */
    public QueuePolicy with(VhostReplicationState.Role role, boolean isPaused) {
        return new QueuePolicy(
                queue, replication, isLazy, modeOf(role), duplicates, recordsAge, replicatesDeadLetters, isPaused);
    }

    /** Returns a copy without the settings whose feature flags are disabled. */
    public QueuePolicy limitedTo(FeatureFlags flags) {
        // Due times are replicated along with the claims. Until then, only the leader knows them.
        boolean mayClaim = flags.isEnabled(Feature.CONSUMER_CLAIMS)
                && (queue.retry() == null || flags.isEnabled(Feature.DELAYED_RETRY));
        DuplicateSettings supported = new DuplicateSettings(
                mayClaim ? duplicates.claims() : DuplicateSettings.Claims.NEVER,
                flags.isEnabled(Feature.MESSAGE_DEDUPLICATION) ? duplicates.deduplication() : null);
        return new QueuePolicy(
                queue,
                replication,
                isLazy,
                mode,
                supported,
                flags.isEnabled(Feature.MESSAGE_AGE),
                flags.isEnabled(Feature.PENDING_DEAD_LETTERS),
                isPaused);
    }

    public static QueueMode modeOf(VhostReplicationState.Role role) {
        return switch (role) {
            case ACTIVE -> QueueMode.SERVING;
            case YIELDING -> QueueMode.PAUSED;
            case PASSIVE -> QueueMode.PASSIVE;
        };
    }

    /** @param dataNodes the number of data nodes, whether running or not */
    public static QueuePolicy of(
            QueueDefinition definition, EffectivePolicy policy, ReplicationSettings settings, int dataNodes) {
        return new QueuePolicy(
                QueueSettings.of(definition, policy.definition()),
                leaderSettings(definition, policy.mirroring(), settings, dataNodes),
                isLazy(definition, policy),
                QueueMode.SERVING,
                new DuplicateSettings(
                        DuplicateSettings.Claims.of(definition, policy.definition()),
                        Deduplication.of(definition.arguments(), policy.definition())),
                true,
                true,
                false);
    }

    private static boolean isLazy(QueueDefinition definition, EffectivePolicy policy) {
        return "lazy"
                .equals(PolicyPrecedence.value(
                        PolicyKey.QUEUE_MODE.key(), definition.arguments(), policy.definition()));
    }

    private static LeaderSettings leaderSettings(
            QueueDefinition definition,
            @Nullable MirroringPolicy mirroring,
            ReplicationSettings settings,
            int dataNodes) {
        LeaderSettings defaults = LeaderSettings.DEFAULT;
        if (mirroring == null) {
            return new LeaderSettings(
                    1,
                    false,
                    true,
                    defaults.syncBatchMessages(),
                    defaults.syncBatchBytes(),
                    defaults.syncWindowBytes(),
                    settings.mirrorDeadlineNanos());
        }
        return new LeaderSettings(
                mirroring.neededInSync(definition.type().replicatesByMajority(), dataNodes),
                definition.type().replicatesByMajority(),
                mirroring.isSyncAutomatic(),
                // As in RabbitMQ, a batch size of 1 selects the default.
                mirroring.syncBatchSize() > 1 ? mirroring.syncBatchSize() : defaults.syncBatchMessages(),
                defaults.syncBatchBytes(),
                defaults.syncWindowBytes(),
                settings.mirrorDeadlineNanos());
    }
}
