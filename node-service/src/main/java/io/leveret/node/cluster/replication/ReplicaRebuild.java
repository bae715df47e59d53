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
    private static final long REQUEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RECOVERY_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A queue without another copy returns to service so often. Then only a restart of the node tries again. */
    private static final int MAX_RECOVERIES = 5;

    private final QueueName name;
    private final long incarnation;
    private final long generation;
    private final ReplicaContext context;
    private final ReplicaPeers peers;
    /** Questions of the journal that wait for the state. */
    private final List<ReclaimRequest> deferredReclaims = new ArrayList<>();

    /** Of this replica, or of its predecessor that broke as a mirror. Null while the replica is in service. */
    private volatile FailureHistory.@Nullable ReplicaFailure currentFailure;
    /** Whether this replica is the broken one. */
    private boolean hasFailed;

    private boolean isRecovering;
    /** The epoch of the fault. */
    private long failureEpoch;

    private long lastRequestNanos;
    private volatile @Nullable String unavailableReason;

    ReplicaRebuild(QueueName name, long incarnation, long generation, ReplicaContext context, ReplicaPeers peers) {
        this.name = name;
        this.incarnation = incarnation;
        this.generation = generation;
        this.context = context;
        this.peers = peers;
        this.currentFailure = context.failureHistory.failureInBackoff(incarnation, context.clock.nanoTime());
    }

    /** Whether the replica is out of service. */
    boolean isInProgress() {
        return currentFailure != null;
    }

    /** Whether this replica has failed and was not in service since. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** The replica has failed. Its state must be read back next. */
    void start(Throwable cause) {
        long now = context.clock.nanoTime();
        NodeName node = context.store.localNode();
        String reason = "queue " + name + " is out of service on node '" + node + "' after an internal error: " + cause;
        FailureHistory.ReplicaFailure newFailure = context.failureHistory.recordFailure(incarnation, reason, now);
        currentFailure = newFailure;
        hasFailed = true;
        isRecovering = true;
        failureEpoch = peers.epoch();
        LOG.error(
                "queue {} is out of service on this node after an internal error (failure"
                        + " {} within an hour). Other queues are not affected",
                name,
                newFailure.count(),
                cause);
        requestReplacement();
    }

    /** The metadata has changed, or this was not answered for a while: another replica shall do what this one did. */
    void requestReplacement() {
        FailureHistory.ReplicaFailure lastFailure = currentFailure;
        ReplicaSet placement = peers.placement();
        if (!hasFailed || lastFailure == null || placement == null) {
            return;
        }
        lastRequestNanos = context.clock.nanoTime();
        unavailableReason = peers.isLocalLeader() && peers.inSyncNodes().isEmpty() ? describe(lastFailure) : null;
        if (peers.isLocalLeader()) {
            if (!reflectsFailure(placement)) {
                context.proposalBatcher.rebuild(incarnation, context.store.localNode(), placement.epoch(), generation);
            }
            return;
        }
        if (peers.isLocalReplicaInSync()) {
            // No confirm shall wait for this replica, even if its leader does not answer.
            context.proposalBatcher.shrink(incarnation, context.store.localNode(), placement.epoch());
        }
        NodeName leader = context.nodeNumbers().name(placement.leader());
        if (placement.epoch() == failureEpoch && leader != null) {
            context.rebuildRequests.requestRebuild(leader, incarnation, failureEpoch, generation);
        }
    }

    /** Whether the placement was made in the knowledge that this replica has only what its disk holds. */
    private boolean reflectsFailure(ReplicaSet placement) {
        return placement.epoch() > failureEpoch
                && (peers.isLocalLeader()
                        ? placement.lossyEpoch() == placement.epoch()
                        : !peers.isLocalReplicaInSync());
    }

    void tick(long nowNanos) {
        if (nowNanos - lastRequestNanos >= REQUEST_RETRY_NANOS) {
            requestReplacement();
        }
    }

    /** Whether the replica may return to service now. */
    boolean canReturnToService(long nowNanos) {
        FailureHistory.ReplicaFailure lastFailure = currentFailure;
        ReplicaSet placement = peers.placement();
        if (lastFailure == null || placement == null || !lastFailure.isBackoffElapsed(nowNanos)) {
            return false;
        }
        return !hasFailed
                || (!isRecovering && reflectsFailure(placement) && !(peers.isLocalLeader() && hasGivenUp(lastFailure)));
    }

    private static boolean hasGivenUp(FailureHistory.ReplicaFailure lastFailure) {
        return lastFailure.count() > MAX_RECOVERIES;
    }

    void finish() {
        LOG.info("queue {} is in service again on this node", name);
        currentFailure = null;
        hasFailed = false;
        unavailableReason = null;
    }

    // ---- the state

    /** Whether the state in memory is the one that broke. */
    boolean isRecovering() {
        return isRecovering;
    }

    /** The journal wants to know what is live: the state that broke cannot tell. */
    void deferReclaim(ReclaimRequest reclaimRequest) {
        deferredReclaims.add(reclaimRequest);
    }

    /** Takes the questions that have waited for the state. */
    List<ReclaimRequest> drainDeferredReclaims() {
        List<ReclaimRequest> drained = List.copyOf(deferredReclaims);
        deferredReclaims.clear();
        return drained;
    }

    /**
     * Reads the state back from the journal. The task that failed may have left the one in memory half changed. Of a
     * queue that is not durable nothing is left.
     *
     * @param callback takes the state, on the executor
     */
    void recoverState(SerialExecutor executor, boolean isDurable, Consumer<ReplicaState> callback) {
        JournalRecovery recovery = new JournalRecovery();
        context.journal
                .replayStream(generation, recovery)
                .thenApply(ignored -> recovery.finish().getOrDefault(generation, new ReplicaState(isDurable)))
                .whenComplete((state, failure) -> executor.run(() -> {
                    if (failure == null) {
                        callback.accept(state);
                    } else {
                        LOG.error("cannot recover queue {} from the journal, will retry", name, failure);
                        executor.schedule(() -> recoverState(executor, isDurable, callback), RECOVERY_RETRY_NANOS);
                    }
                }));
    }

    /** The replica has its state again. */
    void onStateRecovered() {
        isRecovering = false;
    }

    // ---- for clients and operators

    /** Why nobody can use the queue: this node leads it, and no other member could. Null otherwise. Any thread. */
    @Nullable
    String unavailableReason() {
        return unavailableReason;
    }

    /** Answers an origin at once, because no leader will come soon. */
    void refuse(OriginMessage.ToLeader message, ReplicaComponents replica) {
        if (message instanceof OriginMessage.Publish publish) {
            replica.sendToOrigin(
                    new OriginMessage.PublishResult(publish.channel(), publish.number(), publish.number(), false));
        } else if (message instanceof OriginMessage.Settle settle) {
            replica.sendToOrigin(
                    new OriginMessage.PublishResult(settle.channel(), settle.number(), settle.number(), false));
        } else if (message instanceof OriginMessage.Close close) {
            replica.sendToOrigin(
                    new OriginMessage.PublishResult(close.channel(), close.number(), close.number(), true));
        }
    }

    /** Why the replica is out of service, or null. Any thread. */
    @Nullable
    String failureReason() {
        FailureHistory.ReplicaFailure lastFailure = currentFailure;
        String detailedReason = unavailableReason;
        return detailedReason != null || lastFailure == null ? detailedReason : lastFailure.reason();
    }

    private static String describe(FailureHistory.ReplicaFailure lastFailure) {
        return hasGivenUp(lastFailure)
                ? lastFailure.reason() + ". It has failed " + lastFailure.count()
                        + " times. Restart the node to recover it"
                : lastFailure.reason();
    }
}
