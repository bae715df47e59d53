package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The next placement of one queue while it is built: the effects of commands, and the election of a new leader. See
 * docs/internals/replication.md, "Metadata commands" and "The next leader". It reads liveness and policy from the edit
 * that it belongs to, so commands change nodes before queues. Each instance raises the version of the placement once.
 * One thread.
 */
final class PlacementEdit {
    /** The reason why a leader is gone. */
    enum Cause {
        FAILURE,
        STOP
    }

    private final ClusterEdit clusterEdit;
    private final QueuePlacement original;
    private final boolean isDurable;
    private final long version;
    private long epoch;
    private @Nullable NodeName leader;
    private boolean isOpened;
    private long lossyEpoch;
    private boolean isStopped;
    private final List<Replica> replicas;
    private boolean isLost;

    PlacementEdit(ClusterEdit clusterEdit, QueuePlacement original) {
        this.clusterEdit = clusterEdit;
        this.original = original;
        this.isDurable = clusterEdit.isDurable(original.queue());
        this.version = clusterEdit.nextAbove(original.version());
        this.epoch = original.epoch();
        this.leader = original.leader();
        this.isOpened = original.isOpened();
        this.lossyEpoch = original.lossyEpoch();
        this.isStopped = original.isStopped();
        this.replicas = new ArrayList<>(original.replicas());
    }

    QueueName queue() {
        return original.queue();
    }

    /** Puts the result into the image, unless the queue is lost. The caller deletes a lost queue. */
    void finish() {
        if (!isLost) {
            clusterEdit.put(result());
        }
    }

    QueuePlacement result() {
        return new QueuePlacement(
                original.queue(),
                original.incarnation(),
                epoch,
                leader,
                version,
                isOpened,
                lossyEpoch,
                isStopped,
                List.copyOf(replicas));
    }

    /** Whether the queue is not durable, has no leader, and no live mirror waits for one that may return. */
    boolean isLost() {
        return isLost;
    }

    void open() {
        isOpened = true;
        replicas.replaceAll(replica -> replica.withHolder(replica.isInSync()));
    }

    void join(NodeName node) {
        updateReplica(node, replica -> replica.withInSync(true).withHolder(true));
    }

    /** Removes a mirror from the in-sync set. */
    void leaveInSyncSet(NodeName node) {
        boolean staysHolder = !isOpened;
        updateReplica(
                node, replica -> replica.leavingInSyncSetAt(version).withHolder(staysHolder && replica.isHolder()));
    }

    void moveLeader(NodeName to) {
        startEpoch(to, Promotion.Kind.MOVED);
    }

    /** The same leader begins an epoch above this one. */
    void raiseEpoch(long floorEpoch) {
        epoch = clusterEdit.nextAbove(Math.max(epoch, floorEpoch));
        isOpened = false;
    }

    void markMerged(NodeName node) {
        updateReplica(node, replica -> replica.withAbandoned(false));
    }

    void addReplica(NodeName node) {
        replicas.add(new Replica(node, clusterEdit.nextReplicaGeneration(), 0, false, false, false));
    }

    /** The node is down, so it is not the leader. */
    void rename(NodeName from, NodeName to) {
        updateReplica(
                from,
                replica -> new Replica(
                        to,
                        replica.generation(),
                        replica.leftAt(),
                        replica.isInSync(),
                        replica.isHolder(),
                        replica.isAbandoned()));
    }

    void removeReplica(NodeName node) {
        replicas.removeIf(replica -> replica.node().equals(node));
        if (replicas.isEmpty()) {
            isLost = true;
        }
    }

    /** The replica on a node has lost its memory. See {@link ClusterCommand.Rebuild}. */
    void rebuild(NodeName node) {
        if (node.equals(leader)) {
            onNodeRestarted(node);
        } else {
            wipe(node);
        }
    }

    /** The node's disk is empty. What the replica held no longer counts. */
    void wipe(NodeName node) {
        updateReplica(node, replica -> new Replica(node, clusterEdit.nextReplicaGeneration(), 0, false, false, false));
    }

    /** An earlier replica of the node takes the place of its present one, if it has one. The leader merges it. */
    void reinstateAsAbandoned(NodeName node, long generation) {
        replicas.removeIf(replica -> replica.node().equals(node));
        replicas.add(new Replica(node, generation, 0, false, false, true));
    }

    /** Whether some replica, live or not, has all that was committed. */
    boolean hasCompleteReplica() {
        return replicas.stream().anyMatch(replica -> replica.isInSync() || (isDurable && replica.isHolder()));
    }

    /**
     * The node's copy of the queue has lost records. It keeps the rest, and only counts as complete while nobody has more:
     * then it is the best that there is, and the others bring what it lacks.
     */
    void onReplicaCorrupt(NodeName node) {
        boolean hasOtherHolder = replicas.stream()
                .anyMatch(replica -> replica.isHolder() && !replica.node().equals(node));
        if (hasOtherHolder) {
            updateReplica(
                    node,
                    replica -> (replica.isInSync() ? replica.leavingInSyncSetAt(version) : replica).withHolder(false));
        }
    }

    /** A node has failed or stopped. The edit already records it as not live. */
    void onNodeDown(NodeName node, Cause cause) {
        if (node.equals(leader)) {
            isStopped = cause == Cause.STOP;
            onLeaderLost(node, isStopped ? node : null);
        } else if (leader != null && original.isInSync(node)) {
            leaveInSyncSet(node);
        }
    }

    /** A node has started with a new boot, so its memory is empty. */
    void onNodeRestarted(NodeName node) {
        if (node.equals(leader)) {
            isStopped = false;
            onLeaderLost(node, node);
        } else if (leader == null) {
            electLeader(node);
        } else if (replica(node).isInSync()) {
            leaveInSyncSet(node);
        }
    }

    /** A node that was recorded as down is live again with the same boot. */
    void onNodeRejoined(NodeName node) {
        if (leader != null) {
            return;
        }
        if (replica(node).isInSync()) {
            shrinkInSyncSetTo(node);
            startEpoch(node, Promotion.Kind.CLEAN);
        } else {
            electLeader(null);
        }
    }

    /** A node is removed for good while the queue has no leader. An operator has decided this. */
    void forceElection() {
        if (!promoteFirstLive(replica -> replica.isHolder() && isDurable, Promotion.Kind.RECOVERED)) {
            forceUncleanPromotion();
        }
    }

    /** Applies rule 3, whatever the policy says. Returns false when no replica is live. */
    boolean forceUncleanPromotion() {
        return promoteUnclean(null, Promotion.Kind.FORCED);
    }

    /**
     * The leader is gone. Applies the first of the four rules in docs/internals/replication.md, "The next leader", that
     * matches.
     *
     * @param emptyNode the same node if its memory is lost, else null
     */
    private void onLeaderLost(NodeName formerLeader, @Nullable NodeName emptyNode) {
        isOpened = false;
        for (Replica each : replicas) {
            if (each.isInSync() && !each.node().equals(formerLeader) && clusterEdit.isLive(each.node())) {
                if (replica(formerLeader).isInSync()) {
                    updateReplica(formerLeader, replica -> replica.leavingInSyncSetAt(version));
                }
                startEpoch(each.node(), Promotion.Kind.CLEAN);
                return;
            }
        }
        leader = null;
        electLeader(emptyNode);
        if (leader == null && !isLost) {
            startEpoch(null, Promotion.Kind.NONE);
        }
    }

    /**
     * Applies rules 2 to 4.
     *
     * @param restartedNode the node that has just lost its memory or stopped; it holds nothing of a queue that is not
     *     durable
     */
    private void electLeader(@Nullable NodeName restartedNode) {
        if (isDurable && promoteFirstLive(Replica::isHolder, Promotion.Kind.RECOVERED)) {
            return;
        }
        NodeName emptyNode = isDurable ? null : restartedNode;
        if (isUncleanAllowed() && promoteUnclean(emptyNode, Promotion.Kind.UNCLEAN)) {
            return;
        }
        isLost = !isDurable && (clusterEdit.isV1Command || !isAwaitingInSyncReplica(restartedNode));
    }

    /** Whether a live mirror waits for a member that may return with its memory, because the policy says so. */
    private boolean isAwaitingInSyncReplica(@Nullable NodeName restartedNode) {
        return replicas.stream().anyMatch(replica -> clusterEdit.isLive(replica.node()))
                && replicas.stream()
                        .anyMatch(replica -> replica.isInSync()
                                && !clusterEdit.isLive(replica.node())
                                && !replica.node().equals(restartedNode));
    }

    private boolean isUncleanAllowed() {
        return MirroringPolicy.promotesUnsynchronised(clusterEdit.mirroringPolicy(original.queue()), isStopped);
    }

    private boolean promoteFirstLive(Predicate<Replica> isEligible, Promotion.Kind kind) {
        for (Replica replica : replicas) {
            if (isEligible.test(replica) && clusterEdit.isLive(replica.node())) {
                promoteLossy(replica.node(), kind);
                return true;
            }
        }
        return false;
    }

    private boolean promoteUnclean(@Nullable NodeName emptyNode, Promotion.Kind kind) {
        Replica best = null;
        for (Replica replica : replicas) {
            boolean isCandidate =
                    clusterEdit.isLive(replica.node()) && !replica.node().equals(emptyNode);
            if (isCandidate && (best == null || replica.leftAt() > best.leftAt())) {
                best = replica;
            }
        }
        if (best == null) {
            return false;
        }
        promoteLossy(best.node(), kind);
        NodeName newLeader = best.node();
        replicas.replaceAll(replica -> replica.withHolder(replica.node().equals(newLeader)));
        return true;
    }

    /**
     * Only one replica is trusted from here on. The others may hold messages that it lost, and are asked for them when
     * they are live.
     */
    private void promoteLossy(NodeName node, Promotion.Kind kind) {
        shrinkInSyncSetTo(node);
        updateReplica(node, replica -> replica.withInSync(true));
        replicas.replaceAll(replica -> replica.withAbandoned(!replica.node().equals(node)));
        startEpoch(node, kind);
        lossyEpoch = epoch;
    }

    private void shrinkInSyncSetTo(NodeName node) {
        replicas.replaceAll(replica ->
                replica.isInSync() && !replica.node().equals(node) ? replica.leavingInSyncSetAt(version) : replica);
    }

    private void startEpoch(@Nullable NodeName node, Promotion.Kind kind) {
        epoch = clusterEdit.nextAbove(epoch);
        isOpened = false;
        leader = node;
        clusterEdit.addPromotion(
                new Promotion(original.queue(), original.incarnation(), kind, original.leader(), node, epoch));
    }

    private Replica replica(NodeName node) {
        for (Replica replica : replicas) {
            if (replica.node().equals(node)) {
                return replica;
            }
        }
        throw new IllegalStateException("no replica of " + original.queue() + " on " + node);
    }

    private void updateReplica(NodeName node, UnaryOperator<Replica> update) {
        replicas.replaceAll(replica -> Objects.equals(replica.node(), node) ? update.apply(replica) : replica);
    }
}
