package io.leveret.node.cluster.metadata;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.cluster.metadata.ClusterCommand.ForgetNode;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveCluster;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveTask;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeUp;
import io.leveret.node.cluster.metadata.ClusterCommand.PutAddress;
import io.leveret.node.cluster.metadata.ClusterCommand.RenameNode;
import io.leveret.node.cluster.metadata.ClusterCommand.SetDraining;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeTask;
import io.leveret.node.cluster.metadata.PlacementEdit.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules of commands about nodes. One such command changes all queues of the node at once. */
final class NodeRules {
    private NodeRules() {}

    /** @param brought see {@link ClusterCommand.NodeBack#replicas} */
    static Outcome up(ClusterEdit edit, NodeUp command, Map<Long, Long> brought) {
        ClusterNode known = edit.nodes.get(command.node());
        boolean isNewBoot = known == null || command.boot() > known.boot();
        boolean isReturn = known != null && command.boot() == known.boot() && !known.isLive();
        if (known != null && !isNewBoot && !isReturn) {
            return Outcome.refused(RefusalKind.STALE, "boot " + known.boot() + " of " + known.name() + " is recorded");
        }
        if (known == null) {
            edit.lastNumber++;
        }
        if (isNewBoot) {
            endTasks(edit, command.node());
        }
        edit.put(new ClusterNode(
                command.node(),
                known == null ? edit.lastNumber : known.number(),
                command.storeId(),
                command.boot(),
                true,
                known != null && known.isDraining(),
                command.role(),
                isNewBoot || known == null ? edit.index : known.upSince()));
        boolean isNewStore = known != null && !known.storeId().equals(command.storeId());
        List<QueueName> lost = new ArrayList<>();
        for (QueuePlacement placement : edit.placements.values()) {
            Long generation = isNewBoot ? brought.get(placement.incarnation()) : null;
            if (generation != null || placement.replica(command.node()) != null) {
                PlacementEdit queue = new PlacementEdit(edit, placement);
                if (generation != null) {
                    queue.bringBack(command.node(), generation);
                } else if (isNewStore || (edit.isFormatOne && command.damaged().contains(placement.incarnation()))) {
                    queue.wipe(command.node());
                } else if (command.damaged().contains(placement.incarnation())) {
                    queue.damaged(command.node());
                }
                if (isNewBoot) {
                    queue.restarted(command.node());
                } else {
                    queue.returned(command.node());
                }
                finish(queue, placement, lost);
            }
        }
        if (isNewBoot) {
            lost.addAll(orphans(edit, command.node(), command.boot()));
        }
        deleteLost(edit, lost);
        return known == null ? Outcome.CREATED : Outcome.UPDATED;
    }

    static Outcome down(ClusterEdit edit, NodeName node, long boot, Cause cause) {
        ClusterNode known = edit.nodes.get(node);
        if (known == null || known.boot() != boot || !known.isLive()) {
            return Outcome.refused(RefusalKind.STALE, "boot " + boot + " of " + node + " is not recorded as live");
        }
        edit.put(known.withLive(false));
        endTasks(edit, node);
        List<QueueName> lost = new ArrayList<>();
        for (QueuePlacement placement : edit.placements.values()) {
            if (placement.replica(node) != null) {
                finish(without(edit, placement, node, cause), placement, lost);
            }
        }
        lost.addAll(orphans(edit, node, null));
        deleteLost(edit, lost);
        return Outcome.UPDATED;
    }

    /** What {@link #down} makes of one queue, without putting it into the edit. Null if it deletes the queue. */
    static @Nullable QueuePlacement afterDown(ClusterEdit edit, QueuePlacement placement, NodeName node, Cause cause) {
        QueueOwner owner = edit.definitions.owner(placement.queue());
        if (owner != null && owner.node().equals(node)) {
            return null;
        } else if (placement.replica(node) == null) {
            return placement;
        }
        PlacementEdit queue = without(edit, placement, node, cause);
        return queue.isLost() ? null : queue.result();
    }

    private static PlacementEdit without(ClusterEdit edit, QueuePlacement placement, NodeName node, Cause cause) {
        PlacementEdit queue = new PlacementEdit(edit, placement);
        queue.down(node, cause);
        return queue;
    }

    static Outcome deleteTransientExchanges(ClusterEdit edit, ClusterCommand.DeleteTransientExchanges command) {
        for (ClusterNode node : edit.nodes.values()) {
            if (node.isLive()
                    && !Long.valueOf(node.boot()).equals(command.exitedBoots().get(node.name()))) {
                return Outcome.refused(RefusalKind.STALE, "node " + node.name() + " is running");
            }
        }
        return edit.define(new DefinitionChange.DeleteLost(List.of(), List.copyOf(edit.transientExchanges.keySet())));
    }

    static Outcome setDraining(ClusterEdit edit, SetDraining command) {
        ClusterNode known = edit.nodes.get(command.node());
        if (known == null) {
            return noNode(command.node());
        }
        if (known.isDraining() == command.isDraining()) {
            return Outcome.UNCHANGED;
        }
        edit.put(known.withDraining(command.isDraining()));
        return Outcome.UPDATED;
    }

    static Outcome forget(ClusterEdit edit, ForgetNode command) {
        NodeName node = command.node();
        ClusterNode known = edit.nodes.get(node);
        if (known == null) {
            return noNode(node);
        }
        if (known.isLive()) {
            return Outcome.refused(RefusalKind.PRECONDITION_FAILED, "node " + node + " is running");
        }
        // Nodes of 0.3.0 force a leader in any case, and all nodes must apply a command alike.
        boolean mayWait = new FeatureFlags(edit.image()).isEnabled(Feature.DISK_RECOVERY);
        List<QueueName> lost = new ArrayList<>();
        for (QueuePlacement placement : edit.placements.values()) {
            if (placement.replica(node) != null) {
                PlacementEdit queue = new PlacementEdit(edit, placement);
                queue.remove(node);
                if (placement.leader() == null && !queue.isLost() && !(mayWait && queue.hasWholeReplica())) {
                    queue.findLeaderByForce();
                }
                finish(queue, placement, lost);
            }
        }
        edit.remove(node);
        deleteLost(edit, lost);
        return Outcome.DELETED;
    }

    static Outcome leave(ClusterEdit edit, LeaveCluster command) {
        if (edit.nodes.keySet().equals(Set.of(command.node()))) {
            return Outcome.refused(RefusalKind.PRECONDITION_FAILED, "node " + command.node() + " is the last one");
        }
        List<QueueName> needing = needing(edit, command.node());
        return needing.isEmpty()
                ? forget(edit, new ForgetNode(command.node()))
                : Outcome.refused(
                        RefusalKind.PRECONDITION_FAILED, "queue " + needing.get(0) + " needs node " + command.node());
    }

    static Outcome rename(ClusterEdit edit, RenameNode command) {
        ClusterNode known = edit.nodes.get(command.from());
        if (known == null) {
            return noNode(command.from());
        }
        if (edit.nodes.containsKey(command.to())) {
            return Outcome.refused(RefusalKind.PRECONDITION_FAILED, "node " + command.to() + " exists");
        }
        if (known.isLive()) {
            down(edit, known.name(), known.boot(), Cause.FAILURE);
        }
        edit.remove(known.name());
        edit.put(new ClusterNode(
                command.to(),
                known.number(),
                known.storeId(),
                known.boot(),
                false,
                known.isDraining(),
                known.role(),
                known.upSince()));
        for (QueuePlacement placement : edit.placements.values()) {
            if (placement.replica(known.name()) != null) {
                PlacementEdit queue = new PlacementEdit(edit, placement);
                queue.rename(known.name(), command.to());
                queue.finish();
            }
        }
        return Outcome.UPDATED;
    }

    /** See {@link ClusterImage#queuesNeeding}. */
    static List<QueueName> needing(ClusterEdit edit, NodeName node) {
        List<QueueName> queues = new ArrayList<>();
        for (QueuePlacement each : edit.placements.values()) {
            Replica own = each.replica(node);
            if (own == null || (each.replicas().size() == 1 && edit.mirroring(each.queue()) == null)) {
                continue;
            }
            boolean isWholeElsewhere = each.replicas().stream()
                    .anyMatch(other ->
                            !other.equals(own) && other.isInSync() && other.isHolder() && edit.isLive(other.node()));
            if (own.isAbandoned() || !each.isOpened() || !isWholeElsewhere) {
                queues.add(each.queue());
            }
        }
        return queues;
    }

    static Outcome putAddress(ClusterEdit edit, PutAddress command) {
        if (edit.addresses.isEmpty()) {
            command.founders().forEach(edit::put);
        }
        edit.put(command.own());
        return Outcome.UPDATED;
    }

    static Outcome takeTask(ClusterEdit edit, TakeTask command) {
        TaskOwner owner = edit.tasks.get(command.task());
        ClusterNode node = edit.nodes.get(command.node());
        if (owner != null) {
            return Outcome.refused(RefusalKind.STALE, "node " + owner.node() + " runs " + command.task());
        } else if (node == null || !node.isLive() || node.boot() != command.boot()) {
            return Outcome.refused(RefusalKind.STALE, "node " + command.node() + " is not recorded as live");
        }
        edit.tasks = edit.tasks.plus(command.task(), new TaskOwner(command.node(), command.boot(), edit.index));
        return Outcome.CREATED;
    }

    static Outcome leaveTask(ClusterEdit edit, LeaveTask command) {
        TaskOwner owner = edit.tasks.get(command.task());
        if (owner == null || !owner.node().equals(command.node()) || owner.boot() != command.boot()) {
            return Outcome.refused(RefusalKind.STALE, "node " + command.node() + " does not run " + command.task());
        }
        edit.tasks = edit.tasks.minus(command.task());
        return Outcome.DELETED;
    }

    /** The node's process has ended, or counts as ended. */
    private static void endTasks(ClusterEdit edit, NodeName node) {
        edit.tasks.forEach((task, owner) -> {
            if (owner.node().equals(node)) {
                edit.tasks = edit.tasks.minus(task);
            }
        });
    }

    private static Outcome noNode(NodeName node) {
        return Outcome.refused(RefusalKind.NOT_FOUND, "no node '" + node + "' in the cluster");
    }

    private static void finish(PlacementEdit queue, QueuePlacement placement, List<QueueName> lost) {
        queue.finish();
        if (queue.isLost()) {
            lost.add(placement.queue());
        }
    }

    /** Exclusive queues of the node's connections, except those of the given boot. */
    private static List<QueueName> orphans(ClusterEdit edit, NodeName node, @Nullable Long exceptBoot) {
        return edit.definitions.owners().entrySet().stream()
                .filter(entry -> entry.getValue().node().equals(node))
                .filter(entry -> exceptBoot == null || entry.getValue().boot() != exceptBoot)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void deleteLost(ClusterEdit edit, List<QueueName> queues) {
        List<ExchangeName> exchanges = new ArrayList<>();
        if (!new FeatureFlags(edit.image()).isEnabled(Feature.TRANSIENT_EXCHANGES)) {
            edit.transientExchanges.forEach((name, declared) -> {
                if (!isRemembered(edit, declared)) {
                    exchanges.add(name);
                }
            });
        }
        if (!queues.isEmpty() || !exchanges.isEmpty()) {
            edit.define(new DefinitionChange.DeleteLost(queues, exchanges));
        }
    }

    /** Releases before 1.2.0 keep a non-durable exchange only while a process runs that predates it. */
    private static boolean isRemembered(ClusterEdit edit, long declared) {
        for (ClusterNode node : edit.nodes.values()) {
            if (node.isLive() && node.upSince() < declared) {
                return true;
            }
        }
        return false;
    }
}
