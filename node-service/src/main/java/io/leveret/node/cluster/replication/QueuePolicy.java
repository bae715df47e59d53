package io.leveret.node.cluster.replication;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.MirroringPolicy;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.cluster.replication.core.LeaderSettings;
import org.jspecify.annotations.Nullable;

/** The settings of a queue that follow from its arguments and its policy. */
record QueuePolicy(QueueSettings queue, LeaderSettings replication, boolean isLazy) {
    /** @param nodes the number of nodes that hold queues, running or not */
    static QueuePolicy of(QueueDefinition definition, EffectivePolicy policy, ReplicationSettings settings, int nodes) {
        return new QueuePolicy(
                QueueSettings.of(definition.arguments(), policy.definition()),
                leaderSettings(definition, policy.mirroring(), settings, nodes),
                isLazy(definition, policy));
    }

    private static boolean isLazy(QueueDefinition definition, EffectivePolicy policy) {
        Object own = definition.arguments().get("x-queue-mode");
        return "lazy".equals(own instanceof String text ? text : policy.text("queue-mode"));
    }

    private static LeaderSettings leaderSettings(
            QueueDefinition definition, @Nullable MirroringPolicy mirroring, ReplicationSettings settings, int nodes) {
        LeaderSettings otherwise = LeaderSettings.DEFAULT;
        if (mirroring == null) {
            return new LeaderSettings(
                    1,
                    false,
                    true,
                    otherwise.syncBatchMessages(),
                    otherwise.syncBatchBytes(),
                    settings.mirrorDeadlineNanos());
        }
        return new LeaderSettings(
                mirroring.neededInSync(definition, nodes),
                definition.isQuorum(),
                mirroring.isSyncAutomatic(),
                mirroring.syncBatchSize() > 0 ? mirroring.syncBatchSize() : otherwise.syncBatchMessages(),
                otherwise.syncBatchBytes(),
                settings.mirrorDeadlineNanos());
    }
}
