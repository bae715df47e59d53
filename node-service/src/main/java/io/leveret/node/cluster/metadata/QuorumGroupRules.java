package io.leveret.node.cluster.metadata;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.definitions.QuorumGroup;
import io.leveret.node.cluster.metadata.ClusterCommand.ChangeMember;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies an operator's changes to the members of a quorum queue. No change makes a queue refuse publishes: a new
 * member raises the required majority only once it is in sync, and an in-sync member is removed only if the rest have a
 * majority. Deterministic.
 */
final class QuorumGroupRules {
    private QuorumGroupRules() {}

    static Outcome changeMember(ClusterEdit edit, ChangeMember command) {
        QueuePlacement queue = edit.placement(command.incarnation());
        QueueDefinition definition = queue == null ? null : edit.definitions.queue(queue.queue());
        if (queue == null || definition == null) {
            return refused("the queue was deleted");
        } else if (!definition.type().replicatesByMajority()) {
            return refused("classic_queue_not_supported: a policy with ha-mode places the mirrors of a classic queue");
        } else if (command.isAdded() == (queue.replica(command.node()) != null)) {
            return Outcome.UNCHANGED;
        } else if (queue.leader() == null || !queue.isOpened()) {
            return refused("the queue has no leader. Check that its nodes are running, and try again");
        }
        MirroringPolicy policy = Objects.requireNonNull(edit.mirroringPolicy(queue.queue()));
        int replicas = queue.replicas().size();
        // The replicas differ from the size while one is being replaced, and in a cluster with too few nodes.
        int size = command.isAdded()
                ? policy.count() + (replicas < policy.count() ? 0 : 1)
                : Math.min(policy.count(), replicas - 1);
        String refusal = command.isAdded()
                ? refusalToAdd(edit, command.node())
                : refusalToRemove(edit, queue, command.node(), size);
        if (refusal != null) {
            return refused(refusal);
        }
        PlacementEdit placement = new PlacementEdit(edit, queue);
        if (command.isAdded()) {
            placement.addReplica(command.node());
        } else {
            placement.removeReplica(command.node());
        }
        placement.finish();
        resize(edit, placement.result(), size, policy.minInSync());
        return Outcome.UPDATED;
    }

    /** Raises the required majority of a queue that has grown, after a member has joined its in-sync set. */
    static void onJoined(ClusterEdit edit, long incarnation) {
        QueuePlacement queue = edit.placement(incarnation);
        QuorumGroup group = queue == null ? null : edit.definitions.quorumGroup(queue.queue());
        if (queue != null && group != null && group.minInSync() < Majority.of(group.size())) {
            resize(edit, queue, group.size(), group.minInSync());
        }
    }

    private static void resize(ClusterEdit edit, QueuePlacement queue, int size, int oldMinInSync) {
        int minInSync = QueueKind.of(queue.queue()).isCompacted()
                ? oldMinInSync
                : Math.min(
                        Majority.of(size), Math.max(oldMinInSync, queue.inSync().size()));
        edit.accept(edit.definitions.withQuorumGroup(queue.queue(), new QuorumGroup(size, minInSync)));
    }

    private static @Nullable String refusalToAdd(ClusterEdit edit, NodeName name) {
        ClusterNode node = edit.nodes.get(name);
        return node != null && node.canHoldQueues() ? null : name + " is down or a witness. Choose another node";
    }

    private static @Nullable String refusalToRemove(ClusterEdit edit, QueuePlacement queue, NodeName node, int size) {
        long othersInSync = queue.inSync().stream()
                .filter(member -> !member.equals(node) && edit.isLive(member))
                .count();
        if (size == 0) {
            return "the last node cannot be removed";
        } else if (!queue.awaitedForMerge().isEmpty()) {
            return "messages from " + queue.awaitedForMerge() + " are not merged yet. Start those nodes, and try again";
        } else if (queue.isInSync(node) && othersInSync < Majority.of(size)) {
            return "too few other members are in sync. Check them with quorum_status, and try again";
        }
        return queue.isLedBy(node)
                ? "no other member could take over from the leader. Revive their nodes, and try again"
                : null;
    }

    private static Outcome refused(String reason) {
        return Outcome.refused(RefusalKind.PRECONDITION_FAILED, reason);
    }
}
