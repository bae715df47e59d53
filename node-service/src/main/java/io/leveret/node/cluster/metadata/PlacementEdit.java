package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.definitions.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Mutable builder for a queue's next placement. Implements the effects of commands, including leader election. See
 * docs/internals/replication.md, "Metadata commands" and "The next leader". Liveness and policy are read from the
 * {@link ClusterEdit}, so commands must update nodes before queues. Each instance increments the placement's version
 * once. Not thread-safe.
 */
final class PlacementEdit {
    enum Cause {
        FAILURE,
        STOP
    }

    private final ClusterEdit cluster;
    private final QueuePlacement original;
    private final boolean isDurable;
    /** Whether only a {@link ClusterCommand.Release} ends the status of a holder that has left the in-sync set. */
    private final boolean retainsHolders;

    private final long version;
    private long epoch;
    private @Nullable NodeName leader;
    private boolean isOpened;
    private long lossyEpoch;
    private boolean isStopped;
    private final List<Replica> replicas;
    private boolean isLost;
    /** Whether the only holder has lost records. */
    private boolean isHolderCorrupt;

    PlacementEdit(ClusterEdit cluster, QueuePlacement original) {
        this.cluster = cluster;
        this.original = original;
        this.isDurable = cluster.isDurable(original.queue());
        this.retainsHolders = isDurable && cluster.definitions.isEnabled(Feature.HOLDER_RELEASE);
        this.version = cluster.nextAbove(original.version());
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

    /** Writes the new placement to the metadata, unless {@link #isLost}. The caller must then delete the queue. */
    void finish() {
        if (!isLost) {
            cluster.put(result());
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

    /** Whether the queue must be deleted, because it has no replica left, or is non-durable and cannot get a leader. */
    boolean isLost() {
        return isLost;
    }

    void open() {
        isOpened = true;
        if (!retainsHolders) {
            replicas.replaceAll(replica -> replica.withHolder(replica.isInSync()));
        }
    }

    void release(ClusterCommand.Release.Step step) {
        UnaryOperator<Replica> release = step.isConfirming() ? Replica::released : Replica::demotedToEligible;
        replicas.replaceAll(replica -> step.releases(replica) ? release.apply(replica) : replica);
    }

    void join(NodeName node) {
        update(node, replica -> replica.withInSync(true).withHolder(true));
    }

    /** Removes a mirror from the in-sync set. */
    void leaveInSyncSet(NodeName node) {
        boolean staysHolder = retainsHolders || !isOpened;
        update(node, replica -> replica.leavingInSyncSetAt(version).withHolder(staysHolder && replica.isHolder()));
    }

    void moveLeader(NodeName to) {
        startEpoch(to, Promotion.Kind.MOVED);
    }

    /** Starts a new epoch above {@code floorEpoch}, with the same leader. */
    void raiseEpoch(long floorEpoch) {
        epoch = cluster.nextAbove(Math.max(epoch, floorEpoch));
        isOpened = false;
    }

    void markMerged(NodeName node) {
        update(node, replica -> replica.withAbandoned(false, false));
    }

    void addReplica(NodeName node) {
        replicas.add(new Replica(node, cluster.nextReplicaGeneration(), 0, false, false, false));
    }

    /** Moves the in-sync mirrors that are older than the node's replica behind all other replicas. */
    void setSuccessor(NodeName node) {
        List<Replica> older = replicas.stream()
                .takeWhile(replica -> !replica.node().equals(node))
                .filter(replica -> replica.isInSync() && !replica.node().equals(leader))
                .toList();
        replicas.removeAll(older);
        replicas.addAll(older);
    }

    /** Moves a replica to its node's new name. The node is down, so it cannot be the leader. */
    void rename(NodeName from, NodeName to) {
        update(from, replica -> replica.withNode(to));
    }

    void removeReplica(NodeName node) {
        replicas.removeIf(replica -> replica.node().equals(node));
        if (replicas.isEmpty()) {
            isLost = true;
        }
    }

    /** Handles a replica that has lost its in-memory state. See {@link ClusterCommand.Rebuild}. */
    void rebuild(NodeName node) {
        if (node.equals(leader)) {
            onNodeRestarted(node);
        } else {
            wipe(node);
        }
    }

    /** Replaces the node's replica with an empty one of a new generation, for example after its disk was lost. */
    void wipe(NodeName node) {
        update(node, replica -> new Replica(node, cluster.nextReplicaGeneration(), 0, false, false, false));
    }

    /** Replaces the node's replica, if any, with an earlier replica whose messages the leader must then merge. */
    void reinstateAsAbandoned(NodeName node, long generation) {
        replicas.removeIf(replica -> replica.node().equals(node));
        replicas.add(new Replica(node, generation, 0, false, false, true));
    }

    /** Whether any replica, live or not, may lead without an operator's decision. */
    boolean hasCompleteReplica() {
        return replicas.stream()
                .anyMatch(replica -> replica.isInSync() || (isDurable && replica.isHolder()) || replica.isEligible());
    }

    /**
     * Handles a replica that has lost records to corruption. It keeps its other records, but no longer counts as
     * complete on disk, unless no other replica does. It is then the best one available, and the others fill its gaps.
     */
    void onReplicaCorrupt(NodeName node) {
        boolean hasOtherHolder = replicas.stream()
                .anyMatch(replica -> replica.isHolder() && !replica.node().equals(node));
        if (hasOtherHolder || !replica(node).isHolder()) {
            update(node, replica -> replica.withHolder(false));
        } else {
            isHolderCorrupt = true;
        }
        if (hasOtherHolder && replica(node).isInSync()) {
            update(node, replica -> replica.leavingInSyncSetAt(version));
        }
    }

    /** Handles a node that has failed or stopped. The {@link ClusterEdit} must already have marked it as down. */
    void onNodeDown(NodeName node, Cause cause) {
        if (node.equals(leader)) {
            isStopped = cause == Cause.STOP;
            onLeaderLost(node, isStopped ? node : null);
        } else if (leader != null && original.isInSync(node)) {
            leaveInSyncSet(node);
        }
    }

    /** Handles a node whose process has restarted, and has therefore lost its in-memory state. */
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

    /** Handles a node that was marked as down, and is live again without having restarted. */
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

    /** Forces an election for a leaderless queue after an operator has permanently removed one of its nodes. */
    void forceElection() {
        if (!promoteFirstLive(replica -> replica.isHolder() && isDurable, Promotion.Kind.RECOVERED)) {
            forceUncleanPromotion();
        }
    }

    /** Promotes the most up-to-date live replica, regardless of the policy. Returns false if no replica is live. */
    boolean forceUncleanPromotion() {
        return promoteUnclean(null, Promotion.Kind.FORCED);
    }

    /**
     * Elects a new leader: see docs/internals/replication.md, "The next leader". {@code emptyNode} is the former leader
     * if it has lost its in-memory state, and null otherwise.
     */
    private void onLeaderLost(NodeName formerLeader, @Nullable NodeName emptyNode) {
        isOpened = false;
        for (Replica mirror : replicas) {
            if (mirror.isInSync() && !mirror.node().equals(formerLeader) && cluster.isLive(mirror.node())) {
                if (replica(formerLeader).isInSync()) {
                    update(formerLeader, replica -> replica.leavingInSyncSetAt(version));
                }
                startEpoch(mirror.node(), Promotion.Kind.CLEAN);
                return;
            }
        }
        leader = null;
        electLeader(emptyNode);
        if (leader == null && !isLost) {
            startEpoch(null, Promotion.Kind.NONE);
        }
    }

    /** Elects a leader if no live mirror is in sync. A restarted or stopped node has lost its non-durable queues. */
    private void electLeader(@Nullable NodeName restartedNode) {
        if (isDurable && promoteFirstLive(Replica::isHolder, Promotion.Kind.RECOVERED)) {
            return;
        }
        if (promoteEligible()) {
            return;
        }
        NodeName emptyNode = isDurable ? null : restartedNode;
        if (isUncleanAllowed() && promoteUnclean(emptyNode, Promotion.Kind.UNCLEAN)) {
            return;
        }
        isLost = !isDurable && (cluster.isV1Command || !isAwaitingInSyncReplica(restartedNode));
    }

    /** Whether the policy makes a live mirror wait for an in-sync replica that may return with its memory intact. */
    private boolean isAwaitingInSyncReplica(@Nullable NodeName restartedNode) {
        return replicas.stream().anyMatch(replica -> cluster.isLive(replica.node()))
                && replicas.stream()
                        .anyMatch(replica -> replica.isInSync()
                                && !cluster.isLive(replica.node())
                                && !replica.node().equals(restartedNode));
    }

    private boolean isUncleanAllowed() {
        return MirroringPolicy.promotesUnsynchronised(cluster.mirroringPolicy(original.queue()), isStopped);
    }

    private boolean promoteFirstLive(Predicate<Replica> isCandidate, Promotion.Kind kind) {
        for (Replica replica : replicas) {
            if (isCandidate.test(replica) && cluster.isLive(replica.node())) {
                promoteLossy(replica.node(), kind);
                return true;
            }
        }
        return false;
    }

    /**
     * Promotes a replica of a quorum queue that has every confirmed message. It lacks what the former leader did without
     * a majority, such as acks, so the promotion is unclean. The former holders still have every confirmed message, too.
     */
    private boolean promoteEligible() {
        NodeName best = lastToLeave(Replica::isEligible);
        if (best != null) {
            promoteLossy(best, Promotion.Kind.UNCLEAN);
            replicas.replaceAll(
                    replica -> replica.node().equals(best) ? replica.withHolder(true) : replica.demotedToEligible());
        }
        return best != null;
    }

    private boolean promoteUnclean(@Nullable NodeName emptyNode, Promotion.Kind kind) {
        NodeName best = lastToLeave(replica -> !replica.node().equals(emptyNode));
        if (best != null) {
            promoteLossy(best, kind);
            replicas.replaceAll(replica -> replica.withHolder(replica.node().equals(best)));
        }
        return best != null;
    }

    /** Returns the live candidate that left the in-sync set last, or null. */
    private @Nullable NodeName lastToLeave(Predicate<Replica> isCandidate) {
        Replica best = null;
        for (Replica replica : replicas) {
            if (isCandidate.test(replica)
                    && cluster.isLive(replica.node())
                    && (best == null || replica.leftAt() > best.leftAt())) {
                best = replica;
            }
        }
        return best == null ? null : best.node();
    }

    /**
     * Promotes a replica that may lack committed messages. The other replicas may still have them, so they are marked
     * as abandoned, and the new leader merges their messages once their nodes are live.
     */
    private void promoteLossy(NodeName node, Promotion.Kind kind) {
        boolean hasAllStored =
                retainsHolders && kind == Promotion.Kind.RECOVERED && !isHolderCorrupt && !mayPredateForceBoot();
        shrinkInSyncSetTo(node);
        update(node, replica -> replica.withInSync(true));
        replicas.replaceAll(replica -> replica.node().equals(node)
                ? replica.withAbandoned(false, false)
                : replica.withAbandoned(true, hasAllStored && !replica.mayHaveMissingMessages()));
        startEpoch(node, kind);
        lossyEpoch = epoch;
    }

    /**
     * Whether the holders may come from metadata that force_boot has rolled back. Each queue has a lossy promotion after
     * that, which settles them. The epochs of a replicated vhost do not tell, because they follow another cluster's.
     */
    private boolean mayPredateForceBoot() {
        boolean isReplicated = cluster.definitions.internal().replications().containsKey(queue().vhost());
        long settledAt = Math.max(original.incarnation(), isReplicated ? 0 : lossyEpoch);
        return settledAt >>> ClusterEdit.GENERATION_SHIFT < cluster.generation;
    }

    private void shrinkInSyncSetTo(NodeName node) {
        replicas.replaceAll(replica ->
                replica.isInSync() && !replica.node().equals(node) ? replica.leavingInSyncSetAt(version) : replica);
    }

    private void startEpoch(@Nullable NodeName node, Promotion.Kind kind) {
        epoch = cluster.nextAbove(epoch);
        isOpened = false;
        leader = node;
        cluster.addPromotion(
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

    private void update(NodeName node, UnaryOperator<Replica> change) {
        replicas.replaceAll(replica -> Objects.equals(replica.node(), node) ? change.apply(replica) : replica);
    }
}
