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

    private final ClusterEdit cluster;
    private final QueuePlacement before;
    private final boolean isDurable;
    private final long version;
    private long epoch;
    private @Nullable NodeName leader;
    private boolean isOpened;
    private long lossyEpoch;
    private boolean isStopped;
    private final List<Replica> replicas;
    private boolean isLost;

    PlacementEdit(ClusterEdit cluster, QueuePlacement before) {
        this.cluster = cluster;
        this.before = before;
        this.isDurable = cluster.isDurable(before.queue());
        this.version = cluster.next(before.version());
        this.epoch = before.epoch();
        this.leader = before.leader();
        this.isOpened = before.isOpened();
        this.lossyEpoch = before.lossyEpoch();
        this.isStopped = before.isStopped();
        this.replicas = new ArrayList<>(before.replicas());
    }

    QueueName queue() {
        return before.queue();
    }

    /** Puts the result into the image, unless the queue is lost. The caller deletes a lost queue. */
    void finish() {
        if (!isLost) {
            cluster.put(result());
        }
    }

    QueuePlacement result() {
        return new QueuePlacement(
                before.queue(),
                before.incarnation(),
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
        replicas.replaceAll(each -> each.withHolder(each.isInSync()));
    }

    void join(NodeName node) {
        change(node, each -> each.withInSync(true).withHolder(true));
    }

    /** Removes a mirror from the in-sync set. */
    void leave(NodeName node) {
        boolean staysHolder = !isOpened;
        change(node, each -> each.left(version).withHolder(staysHolder && each.isHolder()));
    }

    void move(NodeName to) {
        lead(to, Promotion.Kind.MOVED);
    }

    /** The same leader begins an epoch above this one. */
    void raise(long above) {
        epoch = cluster.next(Math.max(epoch, above));
        isOpened = false;
    }

    void merged(NodeName node) {
        change(node, each -> each.withAbandoned(false));
    }

    void add(NodeName node) {
        replicas.add(new Replica(node, cluster.newReplica(), 0, false, false, false));
    }

    /** The node is down, so it is not the leader. */
    void rename(NodeName from, NodeName to) {
        change(
                from,
                each -> new Replica(
                        to, each.generation(), each.leftAt(), each.isInSync(), each.isHolder(), each.isAbandoned()));
    }

    void remove(NodeName node) {
        replicas.removeIf(each -> each.node().equals(node));
        if (replicas.isEmpty()) {
            isLost = true;
        }
    }

    /** The replica on a node has lost its memory. See {@link ClusterCommand.Rebuild}. */
    void rebuild(NodeName node) {
        if (node.equals(leader)) {
            restarted(node);
        } else {
            wipe(node);
        }
    }

    /** The node's disk is empty. What the replica held no longer counts. */
    void wipe(NodeName node) {
        change(node, each -> new Replica(node, cluster.newReplica(), 0, false, false, false));
    }

    /** An earlier replica of the node takes the place of its present one, if it has one. The leader merges it. */
    void bringBack(NodeName node, long generation) {
        replicas.removeIf(each -> each.node().equals(node));
        replicas.add(new Replica(node, generation, 0, false, false, true));
    }

    /** Whether some replica, live or not, has all that was committed. */
    boolean hasWholeReplica() {
        return replicas.stream().anyMatch(each -> each.isInSync() || (isDurable && each.isHolder()));
    }

    /**
     * The node's copy of the queue has lost records. It keeps the rest, and only counts as complete while nobody has more:
     * then it is the best that there is, and the others bring what it lacks.
     */
    void damaged(NodeName node) {
        boolean isElsewhere = replicas.stream()
                .anyMatch(each -> each.isHolder() && !each.node().equals(node));
        if (isElsewhere) {
            change(node, each -> (each.isInSync() ? each.left(version) : each).withHolder(false));
        }
    }

    /** A node has failed or stopped. The edit already records it as not live. */
    void down(NodeName node, Cause cause) {
        if (node.equals(leader)) {
            isStopped = cause == Cause.STOP;
            leaderLeft(node, isStopped ? node : null);
        } else if (leader != null && before.isInSync(node)) {
            leave(node);
        }
    }

    /** A node has started with a new boot, so its memory is empty. */
    void restarted(NodeName node) {
        if (node.equals(leader)) {
            isStopped = false;
            leaderLeft(node, node);
        } else if (leader == null) {
            findLeader(node);
        } else if (replica(node).isInSync()) {
            leave(node);
        }
    }

    /** A node that was recorded as down is live again with the same boot. */
    void returned(NodeName node) {
        if (leader != null) {
            return;
        }
        if (replica(node).isInSync()) {
            leaveAllBut(node);
            lead(node, Promotion.Kind.CLEAN);
        } else {
            findLeader(null);
        }
    }

    /** A node is removed for good while the queue has no leader. An operator has decided this. */
    void findLeaderByForce() {
        if (!revive(replica -> replica.isHolder() && isDurable, Promotion.Kind.RECOVERED)) {
            force();
        }
    }

    /** Applies rule 3, whatever the policy says. Returns false when no replica is live. */
    boolean force() {
        return leadUnclean(null, Promotion.Kind.FORCED);
    }

    /**
     * The leader is gone. Applies the first of the four rules in docs/internals/replication.md, "The next leader", that
     * matches.
     *
     * @param empty the same node if its memory is lost, else null
     */
    private void leaderLeft(NodeName gone, @Nullable NodeName empty) {
        isOpened = false;
        for (Replica each : replicas) {
            if (each.isInSync() && !each.node().equals(gone) && cluster.isLive(each.node())) {
                if (replica(gone).isInSync()) {
                    change(gone, replica -> replica.left(version));
                }
                lead(each.node(), Promotion.Kind.CLEAN);
                return;
            }
        }
        leader = null;
        findLeader(empty);
        if (leader == null && !isLost) {
            lead(null, Promotion.Kind.NONE);
        }
    }

    /**
     * Applies rules 2 to 4.
     *
     * @param restarted the node that has just lost its memory or stopped; it holds nothing of a queue that is not
     *     durable
     */
    private void findLeader(@Nullable NodeName restarted) {
        if (isDurable && revive(Replica::isHolder, Promotion.Kind.RECOVERED)) {
            return;
        }
        NodeName empty = isDurable ? null : restarted;
        if (isUncleanAllowed() && leadUnclean(empty, Promotion.Kind.UNCLEAN)) {
            return;
        }
        isLost = !isDurable && (cluster.isFormatOne || !isAwaited(restarted));
    }

    /** Whether a live mirror waits for a member that may return with its memory, because the policy says so. */
    private boolean isAwaited(@Nullable NodeName restarted) {
        return replicas.stream().anyMatch(each -> cluster.isLive(each.node()))
                && replicas.stream()
                        .anyMatch(each -> each.isInSync()
                                && !cluster.isLive(each.node())
                                && !each.node().equals(restarted));
    }

    private boolean isUncleanAllowed() {
        return MirroringPolicy.promotesUnsynchronised(cluster.mirroring(before.queue()), isStopped);
    }

    private boolean revive(Predicate<Replica> candidate, Promotion.Kind kind) {
        for (Replica each : replicas) {
            if (candidate.test(each) && cluster.isLive(each.node())) {
                leadLossy(each.node(), kind);
                return true;
            }
        }
        return false;
    }

    private boolean leadUnclean(@Nullable NodeName empty, Promotion.Kind kind) {
        Replica best = null;
        for (Replica each : replicas) {
            boolean isCandidate = cluster.isLive(each.node()) && !each.node().equals(empty);
            if (isCandidate && (best == null || each.leftAt() > best.leftAt())) {
                best = each;
            }
        }
        if (best == null) {
            return false;
        }
        leadLossy(best.node(), kind);
        NodeName only = best.node();
        replicas.replaceAll(each -> each.withHolder(each.node().equals(only)));
        return true;
    }

    /**
     * Only one replica is trusted from here on. The others may hold messages that it lost, and are asked for them when
     * they are live.
     */
    private void leadLossy(NodeName node, Promotion.Kind kind) {
        leaveAllBut(node);
        change(node, each -> each.withInSync(true));
        replicas.replaceAll(each -> each.withAbandoned(!each.node().equals(node)));
        lead(node, kind);
        lossyEpoch = epoch;
    }

    private void leaveAllBut(NodeName node) {
        replicas.replaceAll(each -> each.isInSync() && !each.node().equals(node) ? each.left(version) : each);
    }

    private void lead(@Nullable NodeName node, Promotion.Kind kind) {
        epoch = cluster.next(epoch);
        isOpened = false;
        leader = node;
        cluster.tell(new Promotion(before.queue(), before.incarnation(), kind, before.leader(), node, epoch));
    }

    private Replica replica(NodeName node) {
        for (Replica each : replicas) {
            if (each.node().equals(node)) {
                return each;
            }
        }
        throw new IllegalStateException("no replica of " + before.queue() + " on " + node);
    }

    private void change(NodeName node, UnaryOperator<Replica> change) {
        replicas.replaceAll(each -> Objects.equals(each.node(), node) ? change.apply(each) : each);
    }
}
