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
    static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(5);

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
    private boolean isAwaiting;

    private boolean isDeciding;
    /** Whether the last consumer has left by itself, and only a silent node has postponed the deletion. */
    private boolean isOverdue;

    /** Identifies the query whose result counts. */
    private long query;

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
    void lastConsumerLeft(boolean isLost) {
        cancel();
        isAwaiting = true;
        if (mode != QueueMode.SERVING) {
            return;
        }
        if (isLost) {
            await(RETURN_NANOS);
        } else if (seesAllConsumers) {
            isAwaiting = false;
            host.delete(false);
        } else {
            isDeciding = true;
            deleteUnlessConsumed();
        }
    }

    /** The role of the vhost may have changed. */
    void configure(QueueMode next) {
        if (next != mode) {
            mode = next;
            cancel();
            if (isAwaiting && mode == QueueMode.SERVING) {
                await(graceNanos);
            }
        }
    }

    /** Whether the last consumer has just left, and the other nodes are being asked. A declaration must await the outcome. */
    boolean isDeciding() {
        return isDeciding;
    }

    /**
     * A client has declared the queue. Had the deletion not been postponed, it would have created a new queue, which stays until
     * it has had a consumer.
     */
    void onDeclared() {
        if (isOverdue) {
            cancel();
            isAwaiting = false;
        }
    }

    /** Whether the queue has consumers, or waits for their return. */
    boolean isConsumed() {
        return isAwaiting || host.hasConsumers();
    }

    /** What {@link #isConsumed} says in the active cluster. */
    void consumedThere(boolean isConsumed) {
        if (mode == QueueMode.PASSIVE) {
            isAwaiting = isConsumed;
        }
    }

    /** Cancels the timer and the query. */
    void cancel() {
        query++;
        isDeciding = false;
        isOverdue = false;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void await(long nanos) {
        timer = executor.schedule(this::deleteUnlessConsumed, nanos);
    }

    private void deleteUnlessConsumed() {
        timer = null;
        long own = ++query;
        host.queryUsage(idleNanos -> {
            if (own == query) {
                onUsage(idleNanos);
            }
        });
    }

    private void onUsage(long idleNanos) {
        boolean hasWaited = !isDeciding;
        isDeciding = false;
        if (host.hasConsumers()) {
            isAwaiting = false;
        } else if (idleNanos == UsageSource.CONSUMED || idleNanos == UsageSource.UNKNOWN) {
            isOverdue |= !hasWaited && idleNanos == UsageSource.UNKNOWN;
            await(RETURN_NANOS);
        } else {
            isAwaiting = false;
            host.delete(hasWaited);
        }
    }
}
