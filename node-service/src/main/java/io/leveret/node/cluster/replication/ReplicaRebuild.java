package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time of one replica between a fault and its return to service, which needs no restart of the node:
 *
 * <pre>
 * fault ──► its state in memory is forgotten, and read back from the journal
 *   a leader ──Rebuild──► a member of the in-sync set leads: the replica becomes its mirror
 *                    └──► there is none: this node leads the next epoch, after a pause. After some faults it gives up
 *   a mirror ──Rebuild, proposed by its leader──► an empty replica takes its place, after a pause
 * </pre>
 *
 * A replica that was read back lacks what was only in memory. In the epoch of the fault other nodes still count on
 * that: a join may be under way for what the mirror has answered, and the ids of events that a leader has lost must not
 * be given again. So it returns to service in a later epoch only, and no longer as a member of the in-sync set. A
 * mirror cannot have a later epoch while its leader goes on, and is replaced by a new generation, of which nobody has
 * heard. Owned by the queue's executor.
 */
final class ReplicaRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRebuild.class);
    private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long READ_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A queue without another copy returns to service so often. Then only a restart of the node tries again. */
    private static final int RETURNS_MAX = 5;

    private final QueueName name;
    private final long incarnation;
    private final long generation;
    private final ReplicaContext context;
    private final ReplicaPeers peers;
    /** Questions of the journal that wait for the state. */
    private final List<ReclaimRequest> releases = new ArrayList<>();

    /** Of this replica, or of its predecessor that broke as a mirror. Null while the replica is in service. */
    private volatile FailureHistory.@Nullable ReplicaFailure fault;
    /** Whether this replica is the broken one. */
    private boolean isBroken;

    private boolean isReadingBack;
    /** The epoch of the fault. */
    private long epoch;

    private long askedAt;
    private volatile @Nullable String unavailable;

    ReplicaRebuild(QueueName name, long incarnation, long generation, ReplicaContext context, ReplicaPeers peers) {
        this.name = name;
        this.incarnation = incarnation;
        this.generation = generation;
        this.context = context;
        this.peers = peers;
        this.fault = context.faults.pausing(incarnation, context.clock.nanoTime());
    }

    /** Whether the replica is out of service. */
    boolean isUnderWay() {
        return fault != null;
    }

    /** Whether this replica has failed and was not in service since. */
    boolean isBroken() {
        return isBroken;
    }

    /** The replica has failed. Its state must be read back next. */
    void begin(Throwable why) {
        long now = context.clock.nanoTime();
        NodeName node = context.store.localNode();
        String reason = "queue " + name + " is out of service on node '" + node + "' after an internal error: " + why;
        FailureHistory.ReplicaFailure begun = context.faults.add(incarnation, reason, now);
        fault = begun;
        isBroken = true;
        isReadingBack = true;
        epoch = peers.epoch();
        LOG.error(
                "queue {} is out of service on this node after an internal error (failure"
                        + " {} within an hour). Other queues are not affected",
                name,
                begun.count(),
                why);
        giveWay();
    }

    /** The metadata has changed, or this was not answered for a while: another replica shall do what this one did. */
    void giveWay() {
        FailureHistory.ReplicaFailure last = fault;
        ReplicaSet placement = peers.latest();
        if (!isBroken || last == null || placement == null) {
            return;
        }
        askedAt = context.clock.nanoTime();
        unavailable = peers.isLedHere() && peers.inSync().isEmpty() ? sentence(last) : null;
        if (peers.isLedHere()) {
            if (!isSuccessor(placement)) {
                context.proposals.rebuild(incarnation, context.store.localNode(), placement.epoch(), generation);
            }
            return;
        }
        if (peers.isInSyncHere()) {
            // No confirm shall wait for this replica, even if its leader does not answer.
            context.proposals.shrink(incarnation, context.store.localNode(), placement.epoch());
        }
        NodeName leader = context.numbers().name(placement.leader());
        if (placement.epoch() == epoch && leader != null) {
            context.rebuilds.ask(leader, incarnation, epoch, generation);
        }
    }

    /** Whether the placement was made in the knowledge that this replica has only what its disk holds. */
    private boolean isSuccessor(ReplicaSet placement) {
        return placement.epoch() > epoch
                && (peers.isLedHere() ? placement.lossyEpoch() == placement.epoch() : !peers.isInSyncHere());
    }

    void tick(long nowNanos) {
        if (nowNanos - askedAt >= ASK_AGAIN_NANOS) {
            giveWay();
        }
    }

    /** Whether the replica may return to service now. */
    boolean isOver(long nowNanos) {
        FailureHistory.ReplicaFailure last = fault;
        ReplicaSet placement = peers.latest();
        if (last == null || placement == null || !last.isPauseOver(nowNanos)) {
            return false;
        }
        return !isBroken || (!isReadingBack && isSuccessor(placement) && !(peers.isLedHere() && hasGivenUp(last)));
    }

    private static boolean hasGivenUp(FailureHistory.ReplicaFailure last) {
        return last.count() > RETURNS_MAX;
    }

    void end() {
        LOG.info("queue {} is in service again on this node", name);
        fault = null;
        isBroken = false;
        unavailable = null;
    }

    // ---- the state

    /** Whether the state in memory is the one that broke. */
    boolean isReadingBack() {
        return isReadingBack;
    }

    /** The journal wants to know what is live: the state that broke cannot tell. */
    void postpone(ReclaimRequest release) {
        releases.add(release);
    }

    /** Takes the questions that have waited for the state. */
    List<ReclaimRequest> postponed() {
        List<ReclaimRequest> waited = List.copyOf(releases);
        releases.clear();
        return waited;
    }

    /**
     * Reads the state back from the journal. The task that failed may have left the one in memory half changed. Of a
     * queue that is not durable nothing is left.
     *
     * @param then takes the state, on the executor
     */
    void readBack(SerialExecutor executor, boolean isDurable, Consumer<ReplicaState> then) {
        JournalRecovery recovery = new JournalRecovery();
        context.journal
                .readBack(generation, recovery)
                .thenApply(nothing -> recovery.finish().getOrDefault(generation, new ReplicaState(isDurable)))
                .whenComplete((found, failure) -> executor.run(() -> {
                    if (failure == null) {
                        then.accept(found);
                    } else {
                        LOG.error("cannot recover queue {} from the journal, will retry", name, failure);
                        executor.schedule(() -> readBack(executor, isDurable, then), READ_AGAIN_NANOS);
                    }
                }));
    }

    /** The replica has its state again. */
    void hasReadBack() {
        isReadingBack = false;
    }

    // ---- for clients and operators

    /** Why nobody can use the queue: this node leads it, and no other member could. Null otherwise. Any thread. */
    @Nullable
    String unavailable() {
        return unavailable;
    }

    /** Answers an origin at once, because no leader will come soon. */
    void refuse(OriginMessage.ToLeader message, ReplicaComponents replica) {
        if (message instanceof OriginMessage.Publish publish) {
            replica.toOrigin(
                    new OriginMessage.PublishResult(publish.channel(), publish.number(), publish.number(), false));
        } else if (message instanceof OriginMessage.Settle settle) {
            replica.toOrigin(
                    new OriginMessage.PublishResult(settle.channel(), settle.number(), settle.number(), false));
        } else if (message instanceof OriginMessage.Close close) {
            replica.toOrigin(new OriginMessage.PublishResult(close.channel(), close.number(), close.number(), true));
        }
    }

    /** Why the replica is out of service, or null. Any thread. */
    @Nullable
    String reason() {
        FailureHistory.ReplicaFailure last = fault;
        String more = unavailable;
        return more != null || last == null ? more : last.reason();
    }

    private static String sentence(FailureHistory.ReplicaFailure last) {
        return hasGivenUp(last)
                ? last.reason() + ". It has failed " + last.count() + " times. Restart the node to recover it"
                : last.reason();
    }
}
