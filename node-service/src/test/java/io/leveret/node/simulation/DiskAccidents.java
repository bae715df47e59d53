package io.leveret.node.simulation;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An operator's accidents with the disks of a {@link SimulatedCluster}. It carries out the verdicts of
 * {@link ReplicaRetentionPolicy} as a starting node does, and in all runs checks each deletion of a replica against the
 * commands that were applied.
 */
final class DiskAccidents {
    private record Volume(SimulatedDisk disk, UUID store) {}

    private final SimulatedCluster cluster;
    private final Map<SimulatedNode, Volume> away = new HashMap<>();
    private final Map<SimulatedNode, Volume> snapshots = new HashMap<>();
    private final Set<NodeName> returning = new HashSet<>();
    /** The generations of the replicas that a command has removed on purpose. */
    private final Set<Long> removed = new HashSet<>();
    /** The publishes that replicas had when their nodes deleted them. */
    private final Map<SimulatedDisk.Stream, Map<MessageId, PublishId>> deletedPublishes = new HashMap<>();

    private int stores = 1;

    DiskAccidents(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void step() {
        SimulatedNode node = cluster.nodes.get(cluster.random.nextInt(cluster.nodes.size()));
        int kind = cluster.random.nextInt(300);
        if (kind == 0 && !away.containsKey(node)) {
            stop(node, "VOLUME MISSING ");
            away.put(node, new Volume(node.disk, node.store));
            returning.remove(node.name);
            start(node, new Volume(new SimulatedDisk(), new UUID(node.number, ++stores)));
        } else if (kind <= 2 && away.containsKey(node)) {
            mount(node);
        } else if (kind == 3 && !away.containsKey(node)) {
            snapshots.put(node, new Volume(node.disk.snapshot(), node.store));
        } else if (kind == 4 && snapshots.containsKey(node) && !away.containsKey(node)) {
            stop(node, "SET BACK ");
            Volume snapshot = snapshots.remove(node);
            excuse(node.disk, snapshot.disk);
            excuseDeleted(snapshot.disk);
            node.disk
                    .streams()
                    .forEach(each -> cluster.ledger(each.incarnation()).setBack());
            returning.add(node.name);
            start(node, snapshot);
        }
    }

    /** All volumes are back from now on. */
    void end() {
        cluster.nodes.stream().filter(away::containsKey).toList().forEach(this::mount);
    }

    private void mount(SimulatedNode node) {
        stop(node, "VOLUME BACK ");
        excuse(node.disk, new SimulatedDisk());
        returning.add(node.name);
        start(node, away.remove(node));
    }

    /** The accident itself has taken these messages from a disk. */
    private void excuse(SimulatedDisk lost, SimulatedDisk kept) {
        for (SimulatedDisk.Stream each : lost.streams()) {
            Ledger ledger = cluster.ledger(each.incarnation());
            Map<MessageId, PublishId> remaining = kept.origins(each);
            lost.origins(each).forEach((id, message) -> {
                if (!remaining.containsKey(id)) {
                    ledger.corrupt(message);
                    ledger.scenarios.recordIf(remaining.containsValue(message), Scenario.SET_BACK_BEFORE_RESEND);
                }
            });
        }
    }

    /** A deleted replica returns under its old generation, but without what it stored after the snapshot. */
    private void excuseDeleted(SimulatedDisk snapshot) {
        for (SimulatedDisk.Stream each : snapshot.streams()) {
            Map<MessageId, PublishId> gone = new HashMap<>(deletedPublishes.getOrDefault(each, Map.of()));
            gone.keySet().removeAll(snapshot.origins(each).keySet());
            Ledger ledger = cluster.ledger(each.incarnation());
            gone.values().forEach(message -> ledger.deletedFrom(each.generation(), message));
        }
    }

    private void stop(SimulatedNode node, String why) {
        cluster.trace(() -> why + node.number);
        if (node.isAlive) {
            node.crash();
        }
    }

    private static void start(SimulatedNode node, Volume volume) {
        node.disk = volume.disk;
        node.store = volume.store;
        node.start();
    }

    /** The command by which a node that has caught up is up. */
    ClusterCommand arrival(SimulatedNode node) {
        ClusterImage image = cluster.metadata.newest();
        ClusterNode recorded = image.node(node.name);
        if (cluster.role != SimulatedCluster.Role.ACCIDENTS || recorded.boot() == node.boot) {
            return new ClusterCommand.NodeUp(node.name, node.boot, node.store, NodeRole.BROKER, node.corrupt);
        }
        boolean isReturning = returning.contains(node.name);
        ReplicaRetentionPolicy retention = new ReplicaRetentionPolicy(image, node.name, node.store);
        List<ReplicaRetentionPolicy.StoredReplica> stored = node.disk.streams().stream()
                .map(each -> new ReplicaRetentionPolicy.StoredReplica(
                        each.generation(), each.incarnation(), SimulatedCluster.QUEUE, messages(node, each)))
                .toList();
        Map<Long, ReplicaRetentionPolicy.Verdict> verdicts = retention.verdictsAtStartup(stored, isReturning);
        Map<Long, Long> brought = new HashMap<>();
        for (SimulatedDisk.Stream each : node.disk.streams()) {
            switch (verdicts.get(each.generation())) {
                case MERGE -> brought.put(each.incarnation(), each.generation());
                case SET_ASIDE -> {
                    if (image.placement(each.incarnation()) != null && verdicts.size() == 1) {
                        throw new Violation(
                                "node " + node.number + " sets aside " + each + ", which its queue could merge");
                    }
                    cluster.coverage.setAside++;
                    node.disk.delete(each);
                }
                case DELETE -> {
                    if (messages(node, each) > 0) {
                        deleted(node, each);
                    } else {
                        cluster.ledger(each.incarnation()).discarded(node.recoveredStates.get(each));
                    }
                    node.disk.delete(each);
                    node.recoveredStates.remove(each);
                }
                default -> {}
            }
        }
        Set<Long> incomplete = isReturning
                ? retention.assignedQueues().values().stream()
                        .map(QueuePlacement::incarnation)
                        .collect(Collectors.toSet())
                : Set.of();
        ClusterCommand.NodeUp up =
                new ClusterCommand.NodeUp(node.name, node.boot, node.store, NodeRole.BROKER, incomplete);
        return brought.isEmpty() ? up : new ClusterCommand.NodeBack(up, brought);
    }

    private static long messages(SimulatedNode node, SimulatedDisk.Stream stream) {
        return node.recoveredStates.get(stream).queue().live().count();
    }

    static ClusterCommand.@Nullable NodeUp upIn(ClusterCommand command) {
        if (command instanceof ClusterCommand.NodeBack back) {
            return back.up();
        }
        return command instanceof ClusterCommand.NodeUp up ? up : null;
    }

    /** A node catches up before it sorts its replicas out, so no proposal of its former process can come after that. */
    boolean admits(ClusterCommand command) {
        ClusterCommand.NodeUp up = upIn(command);
        return cluster.role != SimulatedCluster.Role.ACCIDENTS
                || up == null
                || cluster.nodes.stream()
                        .anyMatch(each -> each.name.equals(up.node()) && Math.max(1, each.boot) == up.boot());
    }

    /** The command has changed the metadata. */
    void applied(ClusterCommand command, @Nullable QueuePlacement before) {
        ClusterCommand.NodeUp up = upIn(command);
        if (up != null) {
            returning.remove(up.node());
        }
        if (command instanceof ClusterCommand.NodeBack back) {
            cluster.coverage.broughtBack++;
            back.replicas().keySet().forEach(each -> cluster.ledger(each).broughtBack());
            // Its queue may have been deleted while the command was on its way.
            removed.addAll(back.replicas().values());
        }
        QueuePlacement after = before == null ? null : cluster.metadata.newest().placement(before.incarnation());
        for (Replica each : before == null ? List.<Replica>of() : before.replicas()) {
            Replica now = after == null ? null : after.replica(each.node());
            // Another disk has taken its place, and nobody has looked at the replica.
            boolean isReplaced = up != null && up.node().equals(each.node()) && after != null;
            if (!isReplaced && (now == null || now.generation() != each.generation())) {
                removed.add(each.generation());
            }
        }
        if (after != null) {
            after.replicas().forEach(each -> removed.remove(each.generation()));
        }
    }

    /** A node deletes a replica. */
    void deleted(SimulatedNode node, SimulatedDisk.Stream stream) {
        Map<MessageId, PublishId> publishes = node.disk.origins(stream);
        deletedPublishes.computeIfAbsent(stream, each -> new HashMap<>()).putAll(publishes);
        if (!removed.contains(stream.generation()) && !publishes.isEmpty()) {
            throw new Violation("I11 node " + node.number + " deletes " + stream + ", which no command has removed");
        }
    }
}
