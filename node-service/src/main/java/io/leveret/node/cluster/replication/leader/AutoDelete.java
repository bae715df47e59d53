package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.replication.context.UsageSource;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to delete an auto-delete queue. The queue is deleted when its last consumer leaves, unless that consumer
 * may reconnect or a live node may have another one. A queue is deleted only while its vhost serves clients. A new
 * leader has no record of earlier consumers, so it waits until a consumer leaves. Owned by the queue's executor.
 */
final class AutoDelete {
    /** How long to wait for a disconnected consumer to return. Live nodes normally reconnect much faster. */
    static final long RECONNECT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long DEAD_LETTER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Declarations wait for so many polls. After that the target is considered stuck, and polling slows down. */
    private static final int MAX_QUICK_POLLS = 100;

    /** Operations provided by the queue's leader. Called on the queue's executor. */
    interface Host {
        boolean hasConsumers();

        /** Returns true if the deletion must wait, because it would drop pending dead letters. */
        boolean postponeForDeadLetters();

        /** Passes the result of {@link UsageSource#idleNanos} to the callback, on the queue's executor. */
        void queryUsage(LongConsumer callback);

        /** @param hasWaited whether the deletion follows a wait for consumers to reconnect */
        void delete(boolean hasWaited);
    }

    private final SerialExecutor executor;
    private final long graceNanos;
    private final Host host;
    private final ServingState serving;

    /** Whether every consumer has a session with this leader, so that no other node needs to be queried. */
    private boolean seesAllConsumers;

    /** Whether the queue's consumers may still reconnect, including those it had in the formerly active cluster. */
    private boolean isAwaitingConsumers;

    private boolean isDecisionPending;
    /** Whether the last consumer left voluntarily, and only an unresponsive node or dead letters delay the deletion. */
    private boolean isDeletionOverdue;

    /** Id of the current usage query. Results of earlier queries are ignored. */
    private long currentQueryId;

    private @Nullable Cancellable timer;

    /** @param graceNanos how long consumers may take to reconnect after a switchover or a promotion */
    AutoDelete(SerialExecutor executor, ServingState serving, long graceNanos, boolean isFirstLeader, Host host) {
        this.executor = executor;
        this.serving = serving;
        this.graceNanos = graceNanos;
        this.seesAllConsumers = isFirstLeader;
        this.host = host;
        serving.watch(Operation.AUTO_DELETE, this::onServingChanged);
    }

    boolean seesAllConsumers() {
        return seesAllConsumers;
    }

    /** Called when a consumer is disconnected involuntarily, and may reconnect. */
    void onConsumerLost() {
        seesAllConsumers = false;
    }

    /** @param isLost whether the consumer's link closed; if its node is alive, it will reconnect shortly */
    void onLastConsumerLeft(boolean isLost) {
        cancel();
        isAwaitingConsumers = true;
        if (!serving.allows(Operation.AUTO_DELETE)) {
            return;
        }
        if (isLost) {
            scheduleCheck(RECONNECT_GRACE_NANOS);
        } else if (seesAllConsumers) {
            deleteAfterDeadLetters(false, 0);
        } else {
            isDecisionPending = true;
            deleteIfUnused();
        }
    }

    private void onServingChanged() {
        cancel();
        if (isAwaitingConsumers && serving.allows(Operation.AUTO_DELETE)) {
            scheduleCheck(graceNanos);
        }
    }

    /** Whether the last consumer has left, and the deletion is likely to follow shortly. Declarations must wait. */
    boolean isDecisionPending() {
        return isDecisionPending;
    }

    /**
     * Called when a client declares the queue. Cancels a deletion that is overdue, because
     * otherwise the declaration would have created a new queue, which is kept until it has had a consumer.
     */
    void onDeclared() {
        if (isDeletionOverdue) {
            cancel();
            isAwaitingConsumers = false;
        }
    }

    /** Returns whether the queue has consumers, or is waiting for them to reconnect. */
    boolean isInUse() {
        return isAwaitingConsumers || host.hasConsumers();
    }

    /** In a passive cluster, records whether the queue is {@linkplain #isInUse in use} in the active cluster. */
    void setInUseRemotely(boolean isInUse) {
        if (serving.has(Reason.PASSIVE)) {
            isAwaitingConsumers = isInUse;
        }
    }

    /** Cancels the timer and any pending usage query. */
    private void cancel() {
        currentQueryId++;
        isDecisionPending = false;
        isDeletionOverdue = false;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void scheduleCheck(long delayNanos) {
        timer = executor.schedule(this::deleteIfUnused, delayNanos);
    }

    private void deleteIfUnused() {
        timer = null;
        long queryId = ++currentQueryId;
        host.queryUsage(idleNanos -> {
            if (queryId == currentQueryId) {
                onUsage(idleNanos);
            }
        });
    }

    private void onUsage(long idleNanos) {
        boolean hasWaited = !isDecisionPending;
        isDecisionPending = false;
        if (host.hasConsumers()) {
            isAwaitingConsumers = false;
        } else if (idleNanos == UsageSource.IN_USE || idleNanos == UsageSource.UNKNOWN) {
            isDeletionOverdue |= !hasWaited && idleNanos == UsageSource.UNKNOWN;
            scheduleCheck(RECONNECT_GRACE_NANOS);
        } else {
            deleteAfterDeadLetters(hasWaited, hasWaited ? MAX_QUICK_POLLS : 0);
        }
    }

    private void deleteAfterDeadLetters(boolean hasWaited, int pollCount) {
        isDecisionPending = false;
        if (host.hasConsumers()) {
            isAwaitingConsumers = false;
        } else if (!host.postponeForDeadLetters()) {
            isAwaitingConsumers = false;
            host.delete(hasWaited);
        } else if (pollCount < MAX_QUICK_POLLS) {
            isDecisionPending = true;
            timer = executor.schedule(() -> deleteAfterDeadLetters(hasWaited, pollCount + 1), DEAD_LETTER_POLL_NANOS);
        } else {
            isDeletionOverdue = true;
            scheduleCheck(RECONNECT_GRACE_NANOS);
        }
    }
}
