package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.copy.QueueMode;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an auto-delete queue ends: with its last consumer, unless that one may return or a live node may have another.
 * Only a serving queue ends. A new leader does not know that the queue had consumers, so it waits for one to leave. Owned by
 * the queue's executor.
 */
final class AutoDelete {
    /** The next link between two living nodes is made much faster, unless the machine is very busy. */
    static final long RECONNECT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The leadership. Called on the queue's executor. */
    interface Host {
        boolean hasConsumers();

        /** Passes the result of {@link UsageSource#idleNanos} to the callback, on the queue's executor. */
        void queryUsage(LongConsumer callback);

        /** @param hasWaited whether consumers were expected to return */
        void delete(boolean hasWaited);
    }

    private final SerialExecutor executor;
    private final long graceNanos;
    private final Host host;
    private QueueMode mode;

    /** Whether every consumer of the queue has a session with this leader, so that no node needs to be asked. */
    private boolean seesAllConsumers;

    /** Whether the queue had consumers, here or in the other cluster of a pair, that may return. */
    private boolean isAwaitingConsumers;

    private boolean isDecisionPending;
    /** Whether the last consumer has left by itself, and only a silent node has postponed the deletion. */
    private boolean isDeletionOverdue;

    /** Identifies the query whose result counts. */
    private long currentQueryId;

    private @Nullable Cancellable timer;

    /** @param graceNanos how long consumers may take to return after a switchover or a promotion */
    AutoDelete(SerialExecutor executor, QueueMode mode, long graceNanos, boolean isFirstLeader, Host host) {
        this.executor = executor;
        this.mode = mode;
        this.graceNanos = graceNanos;
        this.seesAllConsumers = isFirstLeader;
        this.host = host;
    }

    /** A consumer is leaving involuntarily, and may return. */
    void onConsumerLost() {
        seesAllConsumers = false;
    }

    /** @param isLost the consumer's link has ended; if its node lives, it soon returns over the next one */
    void onLastConsumerLeft(boolean isLost) {
        cancel();
        isAwaitingConsumers = true;
        if (mode != QueueMode.SERVING) {
            return;
        }
        if (isLost) {
            scheduleCheck(RECONNECT_GRACE_NANOS);
        } else if (seesAllConsumers) {
            isAwaitingConsumers = false;
            host.delete(false);
        } else {
            isDecisionPending = true;
            deleteIfUnused();
        }
    }

    /** The role of the vhost may have changed. */
    void configure(QueueMode newMode) {
        if (newMode != mode) {
            mode = newMode;
            cancel();
            if (isAwaitingConsumers && mode == QueueMode.SERVING) {
                scheduleCheck(graceNanos);
            }
        }
    }

    /** Whether the last consumer has just left, and the other nodes are being asked. A declaration must await the outcome. */
    boolean isDecisionPending() {
        return isDecisionPending;
    }

    /**
     * A client has declared the queue. Had the deletion not been postponed, it would have created a new queue, which stays until
     * it has had a consumer.
     */
    void onDeclared() {
        if (isDeletionOverdue) {
            cancel();
            isAwaitingConsumers = false;
        }
    }

    /** Whether the queue has consumers, or waits for their return. */
    boolean isInUse() {
        return isAwaitingConsumers || host.hasConsumers();
    }

    /** What {@link #isInUse} says in the active cluster. */
    void setInUseRemotely(boolean isInUse) {
        if (mode == QueueMode.PASSIVE) {
            isAwaitingConsumers = isInUse;
        }
    }

    /** Cancels the timer and the query. */
    void cancel() {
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
            isAwaitingConsumers = false;
            host.delete(hasWaited);
        }
    }
}
