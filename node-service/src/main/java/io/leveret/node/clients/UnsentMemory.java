package io.leveret.node.clients;

import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reserves memory for the deliveries that a connection has taken from their queues, but may write only later. A delivery
 * that gets none must go back to its queue. Used on the connection's event loop.
 */
public final class UnsentMemory {
    /** How long a grant waits for its message, which may have left the queue in the meantime. */
    private static final long GRANT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final DeliveryMemory memory;
    private final SerialExecutor executor;
    private final Runnable onChanged;
    /** The reservations of the accepted deliveries, oldest first. */
    private final ArrayDeque<Entry> accepted = new ArrayDeque<>(1);

    private long acceptedBytes;
    /** The reservation for the next delivery. */
    private @Nullable Entry next;

    private boolean isWaiting;
    /** Set while {@link #next} is granted, and its message has not returned from the queue. */
    private @Nullable Cancellable grantTimer;

    private record Entry(DeliveryMemory.Reservation reservation, long bytes) {}

    /** @param onChanged runs when a wait has ended */
    public UnsentMemory(ConnectionContext connection, Runnable onChanged) {
        this(connection.sendBuffer().memory(), connection.executor(), onChanged);
    }

    UnsentMemory(DeliveryMemory memory, SerialExecutor executor, Runnable onChanged) {
        this.memory = memory;
        this.executor = executor;
        this.onChanged = onChanged;
    }

    /** Returns whether the next delivery may be accepted, and otherwise waits. Idempotent until {@link #trim}. */
    public boolean tryReserve(long bytes) {
        if (next == null) {
            next = new Entry(memory.reserveUnsent(bytes, () -> executor.execute(this::onGranted)), bytes);
            isWaiting = next.reservation().hadToWait();
        }
        cancelTimer();
        return !isWaiting;
    }

    /** Whether a delivery was refused, and its memory has not been granted yet. */
    public boolean isWaiting() {
        return isWaiting;
    }

    /** Whether memory is reserved or requested for a delivery that has not been accepted. */
    public boolean isExpecting() {
        return next != null;
    }

    private void onGranted() {
        if (isWaiting) {
            isWaiting = false;
            grantTimer = executor.schedule(this::onGrantExpired, GRANT_NANOS);
            onChanged.run();
        }
    }

    private void onGrantExpired() {
        grantTimer = null;
        releaseNext();
    }

    /** Releases the reservations that the deliveries, of which this many bytes are still unsent, no longer need. */
    public void trim(long unsentBytes) {
        if (next != null && !isWaiting && grantTimer == null) {
            accepted.add(next);
            acceptedBytes += next.bytes();
            next = null;
        }
        while (!accepted.isEmpty() && acceptedBytes - accepted.element().bytes() >= unsentBytes) {
            Entry oldest = accepted.remove();
            acceptedBytes -= oldest.bytes();
            oldest.reservation().release();
        }
    }

    private void releaseNext() {
        if (next != null) {
            next.reservation().release();
            next = null;
        }
    }

    private void cancelTimer() {
        if (grantTimer != null) {
            grantTimer.cancel();
            grantTimer = null;
        }
    }

    /** Releases all memory. Idempotent. */
    public void close() {
        isWaiting = false;
        cancelTimer();
        releaseNext();
        trim(0);
    }
}
