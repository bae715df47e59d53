package io.leveret.node.broker.move;

import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tracks the progress of a move. Written by the move's executor; any thread may read the latest {@link #view}. */
final class MoveCounters {
    /** Maximum number of queues or reasons that are counted separately. Any further ones are counted as "(others)". */
    private static final int MAX_KEYS = 50;

    private final String id;
    private final String node;
    private final MoveRequest request;
    private final long startedAtMillis;
    private final long initialCount;
    private final long total;
    private final boolean isScanning;
    private final Map<String, Long> movedByQueue = new TreeMap<>();
    private final Map<String, Long> skippedByReason = new TreeMap<>();
    private long movedCount;
    private long scannedCount;
    private long missedCount;
    private volatile MoveView view;

    MoveCounters(String id, String node, MoveRequest request, long startedAtMillis, MoveSubject subject) {
        this.id = id;
        this.node = node;
        this.request = request;
        this.startedAtMillis = startedAtMillis;
        this.initialCount = subject.count();
        this.isScanning = subject.selection() != null;
        Integer count = request.count();
        this.total = count == null || isScanning ? initialCount : Math.min(count, initialCount);
        updateView(MoveView.RUNNING, null);
    }

    /** Returns how many more messages may be fetched. Capped by the initial ready count, in case the queue refills. */
    long remaining() {
        if (isScanning) {
            Integer count = request.count();
            return count == null ? Long.MAX_VALUE : count - movedCount;
        }
        long skippedCount =
                skippedByReason.values().stream().mapToLong(Long::longValue).sum();
        return Math.min(total - movedCount, initialCount - movedCount - skippedCount);
    }

    void recordMoved(List<QueueHandle> queues) {
        movedCount++;
        queues.forEach(handle -> increment(movedByQueue, handle.name().value(), 1));
    }

    void recordSkipped(String reason, int count) {
        if (count > 0) {
            increment(skippedByReason, reason, count);
        }
    }

    void recordScanned(long count) {
        scannedCount += count;
    }

    /** Counts selected messages that could not be taken. */
    void recordMissed(long count) {
        missedCount += count;
    }

    @Nullable
    String describeMissed() {
        return missedCount == 0
                ? null
                : missedCount + " of the selected messages had left the queue, or were delivered before their turn";
    }

    /** Resets the skipped counts. A new leader redelivers those messages, and they must not be counted twice. */
    void resetSkipped() {
        skippedByReason.clear();
    }

    private static void increment(Map<String, Long> counts, String key, long count) {
        counts.merge(counts.size() < MAX_KEYS || counts.containsKey(key) ? key : "(others)", count, Long::sum);
    }

    /** Publishes a snapshot of the current counts. */
    void updateView(String state, @Nullable String reason) {
        view = new MoveView(
                id,
                node,
                request,
                startedAtMillis,
                state,
                reason,
                total,
                movedCount,
                new TreeMap<>(movedByQueue),
                new TreeMap<>(skippedByReason),
                isScanning ? Long.valueOf(scannedCount) : null);
    }

    MoveView view() {
        return view;
    }
}
