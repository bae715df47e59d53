package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the dead letters that wait for the same targets. A route depends on the message's headers, so after a
 * change of the definitions a <em>sweep</em> reads and routes each of them again. Deterministic; owned by the source
 * queue's executor.
 */
final class ParkedGroup {
    /** A pause after each sweep limits the average rate, because the definitions may change all the time. */
    private static final long SWEEP_BYTES_PER_TICK = 2 << 20;

    /** Sweeps repeat at growing intervals, because one may miss a new queue whose handle does not exist yet. */
    private static final int BACKOFF_FACTOR = 4;

    final Set<TargetQueue> targets;

    private final IdBitmap ids = new IdBitmap();

    /** The number of dead letters that have been polled, but not yet routed. */
    private int loadingCount;

    /** How many of those belong to a sweep. Others must not be sent meanwhile, or they could overtake them. */
    private int sweepingCount;

    private long backoff = 1;
    private long ticksSinceSweep;
    private long sweptBytes;
    private @Nullable MessageId sweepCursor;

    /** Whether the sweep ends after one dead letter. If that one finds another route, the pause is skipped. */
    private boolean isProbing;

    private boolean isProbeRequested;

    /** The probed dead letter, until it is parked here again. */
    private @Nullable MessageId probed;

    ParkedGroup(Set<TargetQueue> targets) {
        this.targets = targets;
    }

    /** Returns false if the id was already present. */
    boolean add(MessageId id) {
        if (id.equals(probed)) {
            probed = null;
        }
        return ids.add(id);
    }

    boolean isEmpty() {
        return ids.isEmpty() && loadingCount == 0;
    }

    boolean hasCapacity() {
        return sweepingCount == 0 && targets.stream().anyMatch(target -> target.capacity() > loadingCount);
    }

    boolean isBlocked(MessageId id) {
        return ids.contains(id) && targets.stream().allMatch(target -> target.blockage() != null);
    }

    boolean hasWork() {
        return sweepCursor != null || (!ids.isEmpty() && hasCapacity());
    }

    /** Removes the oldest dead letter. */
    @Nullable
    MessageId pollFirst() {
        return poll(MessageId.ZERO);
    }

    /** Removes the next dead letter of the sweep. Returns null if none is running. */
    @Nullable
    MessageId pollSweep() {
        MessageId id = sweepCursor == null ? null : poll(sweepCursor);
        sweepCursor = id == null || isProbing ? null : id.next();
        if (id != null) {
            sweepingCount++;
            probed = isProbing ? id : null;
        }
        return id;
    }

    private @Nullable MessageId poll(MessageId from) {
        MessageId id = ids.pollCeiling(from);
        if (id != null) {
            loadingCount++;
        }
        return id;
    }

    void onLoaded(boolean isSwept, long bytes) {
        loadingCount--;
        if (isSwept) {
            sweepingCount--;
            sweptBytes += isProbing ? 0 : bytes;
        }
    }

    void requestSweep() {
        isProbeRequested = true;
        backoff = 1;
    }

    void tick() {
        if (sweepCursor != null || sweepingCount > 0) {
            return;
        }
        boolean isDue = probed != null || ++ticksSinceSweep >= backoff * (1 + sweptBytes / SWEEP_BYTES_PER_TICK);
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
