package io.leveret.node.cluster.replication.context;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.QueueSettings;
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
        boolean usesRequeueBlocks,
        boolean isPaused) {
    public static QueueMode modeOf(VhostReplicationState.Role role) {
        return switch (role) {
            case ACTIVE -> QueueMode.SERVING;
            case YIELDING -> QueueMode.PAUSED;
            case PASSIVE -> QueueMode.PASSIVE;
        };
    }

    /**
     * Returns the settings without those whose features are disabled.
     *
     * @param dataNodes the number of data nodes, whether running or not
     */
    public static QueuePolicy of(
            QueueDefinition definition,
            EffectivePolicy policy,
            DefinitionsImage image,
            ReplicationSettings settings,
            int dataNodes) {
        return new QueuePolicy(
                QueueSettings.of(definition, policy.definition()),
                leaderSettings(definition, policy.mirroring(), settings, dataNodes),
                isLazy(definition, policy),
                modeOf(image.role(definition.name().vhost())),
                new DuplicateSettings(
                        image.isEnabled(Feature.CONSUMER_CLAIMS)
                                ? DuplicateSettings.Claims.of(definition, policy.definition())
                                : DuplicateSettings.Claims.NEVER,
                        image.isEnabled(Feature.MESSAGE_DEDUPLICATION)
                                ? Deduplication.of(definition.arguments(), policy.definition())
                                : null),
                image.isEnabled(Feature.MESSAGE_AGE),
                image.isEnabled(Feature.PENDING_DEAD_LETTERS),
                image.isEnabled(Feature.REQUEUE_BLOCKS),
                image.pause(definition.name()) != null);
    }

    private static boolean isLazy(QueueDefinition definition, EffectivePolicy policy) {
        return "lazy".equals(policy.resolve(definition).string(PolicyKey.QUEUE_MODE));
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
