package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the dead letters that wait for one target, or for a route, in queue order. An id stays here while its
 * message is read, so nothing can overtake it meanwhile. A route depends on the message's headers, so after a change of
 * the definitions a <em>sweep</em> reads and routes each of them again. Only {@link DeadLetterBacklog} changes the
 * list. Deterministic; owned by the source queue's executor.
 */
final class WaitingList {
    /** A pause after each sweep limits the average rate, because the definitions may change all the time. */
    private static final long SWEEP_BYTES_PER_TICK = 2 << 20;

    /** Sweeps repeat at growing intervals, because one may miss a new queue whose handle does not exist yet. */
    private static final int BACKOFF_FACTOR = 4;

    private final LongSupplier capacity;
    private final IdBitmap ids = new IdBitmap();

    /** The number of dead letters that {@link #nextToSend} has returned, and that have not been routed yet. */
    private int loadingCount;

    private MessageId sendCursor = MessageId.ZERO;

    private long backoff = 1;
    private long ticksSinceSweep;
    private long sweptBytes;
    private @Nullable MessageId sweepCursor;

    /** Whether the sweep ends after one dead letter. If that one leaves the list, the pause is skipped. */
    private boolean isProbing;

    private boolean isProbeRequested;
    private @Nullable MessageId probed;

    /** @param capacity how many dead letters may be sent to the target now */
    WaitingList(LongSupplier capacity) {
        this.capacity = capacity;
    }

    /** Returns false if the id was already present. */
    boolean add(MessageId id) {
        return ids.add(id);
    }

    /** Returns false if the id was absent. */
    boolean remove(MessageId id) {
        return ids.remove(id);
    }

    boolean contains(MessageId id) {
        return ids.contains(id);
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }

    /** Whether a dead letter that precedes this one in the queue is waiting. */
    boolean hasBefore(MessageId id) {
        MessageId first = ids.isEmpty() ? null : ids.ceiling(MessageId.ZERO);
        return first != null && first.compareTo(id) < 0;
    }

    boolean hasWork() {
        return !ids.isEmpty() && (sweepCursor != null || capacity.getAsLong() > loadingCount);
    }

    /** Returns the next dead letter that the target has capacity for, or null. {@link #onRouted} must follow. */
    @Nullable
    MessageId nextToSend() {
        MessageId id = capacity.getAsLong() > loadingCount ? ids.ceiling(sendCursor) : null;
        if (id != null) {
            sendCursor = id.next();
            loadingCount++;
        }
        return id;
    }

    /** Starts again at the head if the dead letter could not be sent, because those behind it cannot be either. */
    void onRouted(MessageId id) {
        if (--loadingCount == 0 || ids.contains(id)) {
            sendCursor = MessageId.ZERO;
        }
    }

    /** Returns the next dead letter of the sweep, or null if none is running. {@link #onSwept} must follow. */
    @Nullable
    MessageId nextToSweep() {
        MessageId id = sweepCursor == null ? null : ids.ceiling(sweepCursor);
        sweepCursor = id == null || isProbing ? null : id.next();
        if (id != null && isProbing) {
            probed = id;
        }
        return id;
    }

    void onSwept(long bytes) {
        sweptBytes += isProbing ? 0 : bytes;
    }

    /** Lets the sweep skip a dead letter that was routed for another list, so that a fanout is not read many times. */
    void skipInSweep(MessageId id, long bytes) {
        if (sweepCursor != null && id.equals(ids.ceiling(sweepCursor))) {
            nextToSweep();
            onSwept(bytes);
        }
    }

    void requestSweep() {
        isProbeRequested = true;
        backoff = 1;
    }

    /** Cancels the pause, which was earned by dead letters that have all left. */
    void resetSweep() {
        sweptBytes = 0;
        sweepCursor = null;
        probed = null;
        requestSweep();
    }

    void tick() {
        if (sweepCursor != null) {
            return;
        }
        boolean isDue = (probed != null && !ids.contains(probed))
                || ++ticksSinceSweep >= backoff * (1 + sweptBytes / SWEEP_BYTES_PER_TICK);
        if (isDue) {
            backoff *= BACKOFF_FACTOR;
            ticksSinceSweep = 0;
            sweptBytes = 0;
            probed = null;
        }
        if (isDue || isProbeRequested) {
            isProbing = !isDue;
            isProbeRequested = false;
            sweepCursor = MessageId.ZERO;
        }
    }
}
