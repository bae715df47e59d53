package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.cluster.replication.context.FailureHistory;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.context.ReplicaPeers;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.storage.JournalRecovery;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Returns a failed replica to service without restarting the node:
 *
 * <pre>
 * failure ──► the in-memory state is discarded, and recovered from the journal
 *   leader ──Rebuild──► an in-sync replica takes over, and this replica becomes its mirror
 *                  └──► there is none: this node leads the next epoch after a backoff, or eventually gives up
 *   mirror ──Rebuild, proposed by its leader──► an empty replica replaces it after a backoff
 * </pre>
 *
 * A recovered replica has lost whatever was only in memory, but other nodes rely on that data for the rest of the
 * epoch: a mirror may be joining the in-sync set on the basis of its acks, and the ids of a leader's lost events must
 * not be reused. The replica therefore only returns to service in a later epoch, and loses its in-sync status. A mirror
 * gets no new epoch while its leader keeps running, so it is replaced by a new generation instead. A sole replica is
 * not rebuilt forever, because each time it would confirm publishes and fail again. Owned by the queue's executor.
 */
final class ReplicaRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRebuild.class);
    private static final long REQUEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RECOVERY_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Maximum number of recoveries when no other replica can take over. After that, the node must be restarted. */
    private static final int MAX_RECOVERIES = 5;

    private final QueueName name;
    private final ConditionLog recoveryFailure = new ConditionLog(LOG, Level.ERROR);
    private final long incarnation;
    private final long generation;
    private final ReplicaContext context;
    private final ReplicaPeers peers;
    /** Reclaim requests from the journal that are deferred until the state is recovered. */
    private final List<ReclaimRequest> deferredReclaims = new ArrayList<>();

    /** The last failure of this replica, or of the failed mirror that it replaces. Null while in service. */
    private volatile FailureHistory.@Nullable Failure currentFailure;
    /** Whether this replica itself has failed, as opposed to being the replacement for a failed mirror. */
    private boolean hasFailed;

    private boolean isRecovering;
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

    /** Returns whether the replica is out of service. */
    boolean isInProgress() {
        return currentFailure != null;
    }

    /** Returns whether this replica has failed and has not returned to service yet. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Called when the replica fails. The caller must then recover its state from the journal. */
    void start(Throwable cause) {
        long now = context.clock.nanoTime();
        NodeName node = context.store.localNode();
        String reason = "queue " + name + " is out of service on node '" + node + "' after an internal error: " + cause;
        FailureHistory.Failure failure = context.failureHistory.recordFailure(incarnation, reason, now);
        currentFailure = failure;
        hasFailed = true;
        isRecovering = true;
        failureEpoch = peers.epoch();
        LOG.error(
                "queue {} is out of service on this node after an internal error (failure"
                        + " {} within an hour). Other queues are not affected",
                name,
                failure.count(),
                cause);
        requestReplacement();
    }

    /** Requests that another replica take over this one's role. Repeated on metadata changes and on a timer. */
    void requestReplacement() {
        FailureHistory.Failure failure = currentFailure;
        ReplicaSet placement = peers.placement();
        if (!hasFailed || failure == null || placement == null) {
            return;
        }
        lastRequestNanos = context.clock.nanoTime();
        unavailableReason = peers.isLocalLeader() && peers.inSyncNodes().isEmpty() ? describe(failure) : null;
        if (peers.isLocalLeader()) {
            if (!reflectsFailure(placement)) {
                context.proposals.rebuild(incarnation, context.store.localNode(), placement.epoch(), generation);
            }
            return;
        }
        if (peers.isLocalReplicaInSync()) {
            // Confirms must not wait for this replica, even if its leader does not respond.
            context.proposals.shrink(incarnation, context.store.localNode(), placement.epoch());
        }
        NodeName leader = context.nodeNumbers().name(placement.leader());
        if (placement.epoch() == failureEpoch && leader != null) {
            context.rebuildRequester.requestRebuild(leader, incarnation, failureEpoch, generation);
        }
    }

    /** Returns whether the placement takes into account that this replica has lost its in-memory state. */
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

    /** Returns whether the replica may return to service now. */
    boolean canReturnToService(long nowNanos) {
        FailureHistory.Failure failure = currentFailure;
        ReplicaSet placement = peers.placement();
        if (failure == null || placement == null || !failure.isBackoffElapsed(nowNanos)) {
            return false;
        }
        return !hasFailed
                || (!isRecovering && reflectsFailure(placement) && !(peers.isLocalLeader() && hasGivenUp(failure)));
    }

    private static boolean hasGivenUp(FailureHistory.Failure failure) {
        return failure.count() > MAX_RECOVERIES;
    }

    void finish() {
        LOG.info("queue {} is in service again on this node", name);
        currentFailure = null;
        hasFailed = false;
        unavailableReason = null;
    }

    // ---- state recovery

    /** Returns whether the recovery is still running, so that the in-memory state cannot be trusted. */
    boolean isRecovering() {
        return isRecovering;
    }

    /** Defers a journal reclaim request until recovery ends, as the in-memory state is unreliable until then. */
    void deferReclaim(ReclaimRequest request) {
        deferredReclaims.add(request);
    }

    /** Removes and returns the deferred reclaim requests. */
    List<ReclaimRequest> drainDeferredReclaims() {
        List<ReclaimRequest> drained = List.copyOf(deferredReclaims);
        deferredReclaims.clear();
        return drained;
    }

    /**
     * Recovers the state from the journal, because the failed task may have left it inconsistent in memory, and passes
     * it to the callback on the executor. A non-durable queue comes back empty.
     */
    void recoverState(SerialExecutor executor, boolean isDurable, Consumer<ReplicaState> callback) {
        JournalRecovery recovery = new JournalRecovery();
        context.journal
                .replayStream(generation, recovery)
                .thenApply(ignored -> recovery.finish().getOrDefault(generation, new ReplicaState(isDurable)))
                .whenComplete((state, failure) -> executor.run(() -> {
                    if (failure == null) {
                        recoveryFailure.reset();
                        callback.accept(state);
                    } else {
                        recoveryFailure.report("cannot recover queue {} from the journal, will retry", name, failure);
                        executor.schedule(() -> recoverState(executor, isDurable, callback), RECOVERY_RETRY_NANOS);
                    }
                }));
    }

    /** Called when the recovered state has been installed. */
    void onStateRecovered() {
        isRecovering = false;
    }

    // ---- for clients and operators

    /** Returns why the queue is unavailable if this node leads it and no mirror can take over, or null. Thread-safe. */
    @Nullable
    String unavailableReason() {
        return unavailableReason;
    }

    /** Nacks a publisher's request immediately, because the queue will not have a working leader soon. */
    void refuse(OriginMessage.ToLeader message, ReplicaComponents replica) {
        if (message instanceof OriginMessage.Publish publish) {
            replica.sendToOrigin(new OriginMessage.PublishResult(
                    publish.channel(), publish.number(), publish.number(), PublishOutcome.UNAVAILABLE));
        } else if (message instanceof OriginMessage.Settle settle) {
            replica.sendToOrigin(new OriginMessage.PublishResult(
                    settle.channel(), settle.number(), settle.number(), PublishOutcome.UNAVAILABLE));
        } else if (message instanceof OriginMessage.Close close) {
            replica.sendToOrigin(new OriginMessage.PublishResult(
                    close.channel(), close.number(), close.number(), PublishOutcome.CONFIRMED));
        }
    }

    /** Returns the reason why the replica is out of service, or null. May be called from any thread. */
    @Nullable
    String failureReason() {
        FailureHistory.Failure failure = currentFailure;
        String reason = unavailableReason;
        return reason != null || failure == null ? reason : failure.reason();
    }

    private static String describe(FailureHistory.Failure failure) {
        return hasGivenUp(failure)
                ? failure.reason() + ". It has failed " + failure.count() + " times. Restart the node to recover it"
                : failure.reason();
    }
}
