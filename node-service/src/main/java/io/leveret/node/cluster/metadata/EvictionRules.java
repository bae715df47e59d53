package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.cluster.metadata.ClusterCommand.Evict;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeOver;
import java.util.function.Predicate;

/**
 * The rules of commands that stop waiting for a node which still counts as live. Each has a part of the effect of {@link
 * ClusterCommand.NodeDown}: that which loses nothing, and which a join undoes.
 */
final class EvictionRules {

    private EvictionRules() {}

    static Outcome evict(ClusterEdit edit, Evict command) {
        return each(
                edit,
                command.node(),
                command.boot(),
                queue -> queue.isLedBy(command.leader())
                        && !queue.isLedBy(command.node())
                        && queue.isInSync(command.node())
                        && queue.inSync().size() > MirroringPolicy.keptByEviction(needed(edit, queue)));
    }

    /** With one mirror this leaves one copy, as the failover would that it anticipates. */
    static Outcome takeOver(ClusterEdit edit, TakeOver command) {
        return each(
                edit,
                command.node(),
                command.boot(),
                queue -> queue.isLedBy(command.node()) && queue.inSync().size() > needed(edit, queue));
    }

    private static int needed(ClusterEdit edit, QueuePlacement queue) {
        MirroringPolicy policy = edit.mirroring(queue.queue());
        QueueDefinition definition = edit.definitions.queue(queue.queue());
        return policy == null || definition == null
                ? 1
                : policy.neededInSync(definition.isQuorum(), ClusterImage.dataNodeCount(edit.nodes.values()));
    }

    /** While a queue has a leader, all replicas of its in-sync set are live. */
    private static Outcome each(ClusterEdit edit, NodeName node, long boot, Predicate<QueuePlacement> fits) {
        ClusterNode known = edit.nodes.get(node);
        boolean isChanged = false;
        if (known != null && known.isLive() && known.boot() == boot) {
            for (QueuePlacement placement : edit.placements.values()) {
                if (fits.test(placement)) {
                    PlacementEdit queue = new PlacementEdit(edit, placement);
                    queue.down(node, PlacementEdit.Cause.FAILURE);
                    queue.finish();
                    isChanged = true;
                }
            }
        }
        return isChanged
                ? Outcome.UPDATED
                : Outcome.refused(RefusalKind.STALE, "no queue can do without boot " + boot + " of " + node);
    }
}
