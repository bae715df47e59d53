package io.leveret.node.cluster.metadata;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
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

/** Applies the metadata commands that concern nodes. Each command updates all of the node's queues atomically. */
final class NodeRules {
    private NodeRules() {}

    /** @param returned generations of the replicas to merge, by queue: see {@link ClusterCommand.NodeBack#replicas} */
    static Outcome applyNodeUp(ClusterEdit edit, NodeUp command, Map<Long, Long> returned) {
        ClusterNode recorded = edit.nodes.get(command.node());
        boolean isNewBoot = recorded == null || command.boot() > recorded.boot();
        boolean isRejoining = recorded != null && command.boot() == recorded.boot() && !recorded.isLive();
        if (recorded != null && !isNewBoot && !isRejoining) {
            return Outcome.refused(
                    RefusalKind.STALE, "boot " + recorded.boot() + " of " + recorded.name() + " is recorded");
        }
        if (recorded == null) {
            edit.lastNodeNumber++;
        }
        if (isNewBoot) {
            releaseTasks(edit, command.node());
        }
        edit.put(new ClusterNode(
                command.node(),
                recorded == null ? edit.lastNodeNumber : recorded.number(),
                command.storeId(),
                command.boot(),
                true,
                recorded != null && recorded.isDraining(),
                command.role(),
                isNewBoot || recorded == null ? edit.index : recorded.upSince()));
        boolean isNewStore = recorded != null && !recorded.storeId().equals(command.storeId());
        List<QueueName> lostQueues = new ArrayList<>();
        for (QueuePlacement placement : edit.placements.values()) {
            Long generation = isNewBoot ? returned.get(placement.incarnation()) : null;
            if (generation != null || placement.replica(command.node()) != null) {
                PlacementEdit placementEdit = new PlacementEdit(edit, placement);
                if (generation != null) {
                    placementEdit.reinstateAsAbandoned(command.node(), generation);
                } else if (isNewStore
                        || (edit.isV1Command && command.corruptQueues().contains(placement.incarnation()))) {
                    placementEdit.wipe(command.node());
                } else if (command.corruptQueues().contains(placement.incarnation())) {
                    placementEdit.onReplicaCorrupt(command.node());
                }
                if (isNewBoot) {
                    placementEdit.onNodeRestarted(command.node());
                } else {
                    placementEdit.onNodeRejoined(command.node());
                }
                finish(placementEdit, placement, lostQueues);
            }
        }
        if (isNewBoot) {
            lostQueues.addAll(orphanedExclusiveQueues(edit, command.node(), command.boot()));
        }
        deleteLost(edit, lostQueues);
        return recorded == null ? Outcome.CREATED : Outcome.UPDATED;
    }

    static Outcome applyNodeDown(ClusterEdit edit, NodeName node, long boot, Cause cause) {
        ClusterNode recorded = edit.nodes.get(node);
        if (recorded == null || recorded.boot() != boot || !recorded.isLive()) {
            return Outcome.refused(RefusalKind.STALE, "boot " + boot + " of " + node + " is not recorded as live");
        }
        edit.put(recorded.withLive(false));
        releaseTasks(edit, node);
        List<QueueName> lostQueues = new ArrayList<>();
        for (QueuePlacement placement : edit.placements.values()) {
            if (placement.replica(node) != null) {
                finish(nodeDownEdit(edit, placement, node, cause), placement, lostQueues);
            }
        }
        lostQueues.addAll(orphanedExclusiveQueues(edit, node, null));
        deleteLost(edit, lostQueues);
        return Outcome.UPDATED;
    }

    /** Previews the effect of {@link #applyNodeDown} on one queue. Returns null if the queue would be deleted. */
    static @Nullable QueuePlacement placementAfterNodeDown(
            ClusterEdit edit, QueuePlacement placement, NodeName node, Cause cause) {
        QueueOwner owner = edit.definitions.owner(placement.queue());
        if (owner != null && owner.node().equals(node)) {
            return null;
        } else if (placement.replica(node) == null) {
            return placement;
        }
        PlacementEdit placementEdit = nodeDownEdit(edit, placement, node, cause);
        return placementEdit.isLost() ? null : placementEdit.result();
    }

    private static PlacementEdit nodeDownEdit(ClusterEdit edit, QueuePlacement placement, NodeName node, Cause cause) {
        PlacementEdit placementEdit = new PlacementEdit(edit, placement);
        placementEdit.onNodeDown(node, cause);
        return placementEdit;
    }

    static Outcome deleteTransientExchanges(ClusterEdit edit, ClusterCommand.DeleteTransientExchanges command) {
        for (ClusterNode node : edit.nodes.values()) {
            if (node.isLive()
                    && !Long.valueOf(node.boot()).equals(command.exitedBoots().get(node.name()))) {
                return Outcome.refused(RefusalKind.STALE, "node " + node.name() + " is running");
            }
        }
        return edit.applyDefinitionChange(
                new DefinitionChange.DeleteLost(List.of(), List.copyOf(edit.transientExchanges.keySet())));
    }

    static Outcome setDraining(ClusterEdit edit, SetDraining command) {
        ClusterNode recorded = edit.nodes.get(command.node());
        if (recorded == null) {
            return nodeNotFound(command.node());
        }
        if (recorded.isDraining() == command.isDraining()) {
            return Outcome.UNCHANGED;
        }
        edit.put(recorded.withDraining(command.isDraining()));
        return Outcome.UPDATED;
    }

    static Outcome forgetNode(ClusterEdit edit, ForgetNode command) {
        NodeName node = command.node();
        ClusterNode recorded = edit.nodes.get(node);
        if (recorded == null) {
            return nodeNotFound(node);
        }
        if (recorded.isLive()) {
            return Outcome.refused(RefusalKind.PRECONDITION_FAILED, "node " + node + " is running");
        }
        // Release 0.3.0 always forces an election here, and all nodes must apply the command in the same way.
        boolean mayWait = edit.definitions.isEnabled(Feature.DISK_RECOVERY);
        List<QueueName> lostQueues = new ArrayList<>();
        for (QueuePlacement placement : edit.placements.values()) {
            if (placement.replica(node) != null) {
                PlacementEdit placementEdit = new PlacementEdit(edit, placement);
                placementEdit.removeReplica(node);
                if (placement.leader() == null
                        && !placementEdit.isLost()
                        && !(mayWait && placementEdit.hasCompleteReplica())) {
                    placementEdit.forceElection();
                }
                finish(placementEdit, placement, lostQueues);
            }
        }
        edit.remove(node);
        deleteLost(edit, lostQueues);
        return Outcome.DELETED;
    }

    static Outcome leave(ClusterEdit edit, LeaveCluster command) {
        if (edit.nodes.keySet().equals(Set.of(command.node()))) {
            return Outcome.refused(RefusalKind.PRECONDITION_FAILED, "node " + command.node() + " is the last one");
        }
        List<QueueName> dependents = queuesDependingOn(edit, command.node());
        return dependents.isEmpty()
                ? forgetNode(edit, new ForgetNode(command.node()))
                : Outcome.refused(
                        RefusalKind.PRECONDITION_FAILED,
                        "queue " + dependents.get(0) + " needs node " + command.node());
    }

    static Outcome rename(ClusterEdit edit, RenameNode command) {
        ClusterNode recorded = edit.nodes.get(command.from());
        if (recorded == null) {
            return nodeNotFound(command.from());
        }
        if (edit.nodes.containsKey(command.to())) {
            return Outcome.refused(RefusalKind.PRECONDITION_FAILED, "node " + command.to() + " exists");
        }
        if (recorded.isLive()) {
            applyNodeDown(edit, recorded.name(), recorded.boot(), Cause.FAILURE);
        }
        edit.remove(recorded.name());
        edit.put(new ClusterNode(
                command.to(),
                recorded.number(),
                recorded.storeId(),
                recorded.boot(),
                false,
                recorded.isDraining(),
                recorded.role(),
                recorded.upSince()));
        for (QueuePlacement placement : edit.placements.values()) {
            if (placement.replica(recorded.name()) != null) {
                PlacementEdit placementEdit = new PlacementEdit(edit, placement);
                placementEdit.rename(recorded.name(), command.to());
                placementEdit.finish();
            }
        }
        return Outcome.UPDATED;
    }

    static List<QueueName> queuesDependingOn(ClusterEdit edit, NodeName node) {
        List<QueueName> queues = new ArrayList<>();
        for (QueuePlacement placement : edit.placements.values()) {
            Replica replica = placement.replica(node);
            if (replica == null
                    || (placement.replicas().size() == 1 && edit.mirroringPolicy(placement.queue()) == null)) {
                continue;
            }
            boolean hasOtherCopy = placement.replicas().stream()
                    .anyMatch(other -> !other.equals(replica)
                            && other.isInSync()
                            && other.isHolder()
                            && edit.isLive(other.node()));
            if (replica.isAbandoned() || !placement.isOpened() || !hasOtherCopy) {
                queues.add(placement.queue());
            }
        }
        return queues;
    }

    static Outcome putAddress(ClusterEdit edit, PutAddress command) {
        if (edit.addresses.isEmpty()) {
            command.founders().forEach(edit::put);
        }
        edit.put(command.address());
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

    /** Releases the cluster-wide tasks, such as shovels, of a node whose process has exited or is presumed dead. */
    private static void releaseTasks(ClusterEdit edit, NodeName node) {
        edit.tasks.forEach((task, owner) -> {
            if (owner.node().equals(node)) {
                edit.tasks = edit.tasks.minus(task);
            }
        });
    }

    private static Outcome nodeNotFound(NodeName node) {
        return Outcome.refused(RefusalKind.NOT_FOUND, "no node '" + node + "' in the cluster");
    }

    private static void finish(PlacementEdit placementEdit, QueuePlacement placement, List<QueueName> lostQueues) {
        placementEdit.finish();
        if (placementEdit.isLost()) {
            lostQueues.add(placement.queue());
        }
    }

    /** Returns the node's exclusive queues, except those declared by its current process ({@code liveBoot}). */
    private static List<QueueName> orphanedExclusiveQueues(ClusterEdit edit, NodeName node, @Nullable Long liveBoot) {
        return edit.definitions.owners().entrySet().stream()
                .filter(entry -> entry.getValue().node().equals(node))
                .filter(entry -> liveBoot == null || entry.getValue().boot() != liveBoot)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void deleteLost(ClusterEdit edit, List<QueueName> queues) {
        List<ExchangeName> exchanges = new ArrayList<>();
        if (!edit.definitions.isEnabled(Feature.TRANSIENT_EXCHANGES)) {
            edit.transientExchanges.forEach((name, declaredAt) -> {
                if (!hasLiveProcessOlderThan(edit, declaredAt)) {
                    exchanges.add(name);
                }
            });
        }
        if (!queues.isEmpty() || !exchanges.isEmpty()) {
            edit.applyDefinitionChange(new DefinitionChange.DeleteLost(queues, exchanges));
        }
    }

    /** Releases before 1.2.0 keep a non-durable exchange only while a process that predates it is running. */
    private static boolean hasLiveProcessOlderThan(ClusterEdit edit, long declaredAt) {
        for (ClusterNode node : edit.nodes.values()) {
            if (node.isLive() && node.upSince() < declaredAt) {
                return true;
            }
        }
        return false;
    }
}
