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
    private final long initialReadyCount;
    private final long total;
    private final Map<String, Long> movedByQueue = new TreeMap<>();
    private final Map<String, Long> skippedByReason = new TreeMap<>();
    private long movedCount;
    private volatile MoveView view;

    MoveCounters(String id, String node, MoveRequest request, long startedAtMillis, long initialReadyCount) {
        this.id = id;
        this.node = node;
        this.request = request;
        this.startedAtMillis = startedAtMillis;
        this.initialReadyCount = initialReadyCount;
        Integer count = request.count();
        this.total = count == null ? initialReadyCount : Math.min(count, initialReadyCount);
        updateView(MoveView.RUNNING, null);
    }

    /** Returns how many more messages may be fetched. Capped by the initial ready count, in case the queue refills. */
    long remaining() {
        long skippedCount =
                skippedByReason.values().stream().mapToLong(Long::longValue).sum();
        return Math.min(total - movedCount, initialReadyCount - movedCount - skippedCount);
    }

    void recordMoved(List<QueueHandle> queues) {
        movedCount++;
        queues.forEach(handle -> increment(movedByQueue, handle.name().value()));
    }

    void recordSkipped(String reason) {
        increment(skippedByReason, reason);
    }

    /** Resets the skipped counts. A new leader redelivers those messages, and they must not be counted twice. */
    void resetSkipped() {
        skippedByReason.clear();
    }

    private static void increment(Map<String, Long> counts, String key) {
        counts.merge(counts.size() < MAX_KEYS || counts.containsKey(key) ? key : "(others)", 1L, Long::sum);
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
                new TreeMap<>(skippedByReason));
    }

    MoveView view() {
        return view;
    }
}
