package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.QueueMode;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an auto-delete queue ends: with its last consumer, unless that one may return. Only a serving queue ends. A
 * new leader does not know of earlier consumers. Owned by the queue's executor.
 */
final class AutoDelete {
    /** The next link between two living nodes is made much faster, unless the machine is very busy. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final SerialExecutor executor;
    private final long graceNanos;
    private final BooleanSupplier hasConsumers;
    private final Runnable delete;
    private QueueMode mode;

    /** Whether the queue had consumers, here or in the other cluster of a pair, that may return. */
    private boolean isAwaiting;

    private @Nullable Cancellable timer;

    /** @param graceNanos how long consumers may take to return after a switchover or a promotion */
    AutoDelete(
            SerialExecutor executor, QueueMode mode, long graceNanos, BooleanSupplier hasConsumers, Runnable delete) {
        this.executor = executor;
        this.mode = mode;
        this.graceNanos = graceNanos;
        this.hasConsumers = hasConsumers;
        this.delete = delete;
    }

    /** @param isLost the consumer's link has ended; if its node lives, it soon returns over the next one */
    void lastConsumerLeft(boolean isLost) {
        if (mode != QueueMode.SERVING) {
            isAwaiting = true;
        } else if (isLost) {
            await(RETURN_NANOS);
        } else {
            delete.run();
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

    /** Whether the queue has consumers, or waits for their return. */
    boolean isConsumed() {
        return isAwaiting || hasConsumers.getAsBoolean();
    }

    /** What {@link #isConsumed} says in the active cluster. */
    void consumedThere(boolean isConsumed) {
        if (mode == QueueMode.PASSIVE) {
            isAwaiting = isConsumed;
        }
    }

    private void await(long nanos) {
        cancel();
        isAwaiting = true;
        timer = executor.schedule(this::endUnlessConsumed, nanos);
    }

    private void endUnlessConsumed() {
        timer = null;
        isAwaiting = false;
        if (!hasConsumers.getAsBoolean()) {
            delete.run();
        }
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
