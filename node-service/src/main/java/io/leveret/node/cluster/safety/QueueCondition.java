package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.placement.PlacementPlanner;
import io.leveret.node.cluster.placement.PlannedLoads;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A queue's replication health, derived from its placement and policy. Deterministic. Not thread-safe. */
public record QueueCondition(
        PlannedLoads loads, QueueDefinition definition, EffectivePolicy policy, QueuePlacement placement) {

    /** Returns the down nodes that may hold messages the leader lacks, which make the queue <em>incomplete</em>. */
    public List<NodeName> nodesWithMissingMessages() {
        return nodesWithMissingMessages(image(), placement);
    }

    static List<NodeName> nodesWithMissingMessages(ClusterImage image, QueuePlacement queue) {
        return queue.awaitedForMerge().stream()
                .filter(node -> !image.isLive(node))
                .toList();
    }

    ClusterImage image() {
        return loads.image();
    }

    /** Whether the queue is mirrored but has no live in-sync mirror. */
    public boolean isUnprotected() {
        return liveInSyncCount() < 2 && isMirrored();
    }

    /** Whether a running mirror lacks some of the leader's messages. */
    public boolean hasUnsynchronisedMirror() {
        return placement.leader() != null && countUnsynchronised(placement.nodes()) > 0;
    }

    /** Whether mirrors sync automatically. Also true without a mirroring policy, so leftover mirrors can be removed. */
    public boolean isSyncAutomatic() {
        MirroringPolicy mirroring = mirroring();
        return mirroring == null || mirroring.isSyncAutomatic();
    }

    public boolean hasLiveMirror() {
        return placement.mirrors().stream().anyMatch(image()::isLive);
    }

    /** Whether the queue has a replica on the node, or would get one there if the node were running. */
    public boolean wantsReplicaOn(NodeName node) {
        if (placement.nodes().contains(node)) {
            return true;
        }
        MirroringPolicy mirroring = mirroring();
        ClusterNode member = image().node(node);
        if (mirroring == null || member == null || member.isWitness()) {
            return false;
        }
        return switch (mirroring.mode()) {
            case ALL -> true;
            case EXACTLY -> placement.replicas().size() < mirroring.count();
            case NODES -> mirroring.nodes().contains(node);
        };
    }

    /** Counts the given nodes that are live but not in sync. */
    long countUnsynchronised(List<NodeName> nodes) {
        return nodes.stream()
                .filter(node -> image().isLive(node) && !placement.isInSync(node))
                .count();
    }

    /** Returns the nodes that should hold replicas according to the policy, leader first. */
    List<NodeName> targetNodes() {
        return PlacementPlanner.targetNodes(loads, placement, mirroring());
    }

    /** Whether the queue has a mirror, or should have one. */
    boolean isMirrored() {
        return placement.replicas().size() > 1 || requiresMirrors();
    }

    /** Whether the policy requires mirrors. Always false in a cluster with a single data node. */
    boolean requiresMirrors() {
        MirroringPolicy mirroring = mirroring();
        return mirroring != null && mirroring.asksForMirrors() && image().dataNodeCount() > 1;
    }

    /** Whether a quorum queue, or one with {@code ha-min-in-sync}, has too few replicas in sync to accept a publish. */
    boolean lacksQuorum() {
        return isBelowQuorum(liveInSyncCount());
    }

    boolean isBelowQuorum(long inSyncCount) {
        MirroringPolicy mirroring = mirroring();
        return mirroring != null
                && (definition.type().replicatesByMajority() || mirroring.minInSync() > 1)
                && inSyncCount
                        < mirroring.neededInSync(definition.type().replicatesByMajority(), image().dataNodeCount());
    }

    boolean isTemporary() {
        return !isMirrored() && endsWithClients();
    }

    /** Whether the queue is declared to last only as long as its clients, even if a policy mirrors it. */
    public boolean endsWithClients() {
        return TemporaryQueues.includes(
                definition.isExclusive(), definition.isDurable(), definition.isAutoDelete(), definition.arguments());
    }

    /** Returns a key that is equal for queues of one image that differ only in their identity, and so are equally safe. */
    public Object shape() {
        List<Replica> replicas = placement.replicas().stream()
                .map(replica -> new Replica(
                        replica.node(),
                        0,
                        replica.leftAt(),
                        replica.isInSync(),
                        replica.isHolder(),
                        replica.isEligible(),
                        replica.isAbandoned(),
                        replica.isRedundant()))
                .toList();
        return Arrays.asList(
                replicas,
                placement.leader(),
                placement.isOpened(),
                placement.isStopped(),
                placement.lossyEpoch(),
                policy.definition(),
                mirroring(),
                definition.type(),
                definition.isDurable(),
                definition.isExclusive(),
                definition.isAutoDelete(),
                endsWithClients());
    }

    int liveInSyncCount() {
        int count = 0;
        for (Replica replica : placement.replicas()) {
            count += replica.isInSync() && image().isLive(replica.node()) ? 1 : 0;
        }
        return count;
    }

    @Nullable
    MirroringPolicy mirroring() {
        return policy.mirroring();
    }
}
