package io.leveret.node.cluster.peer;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unsent segments of one traffic class. They leave in order, except during the link's {@link ChunkedTransfer}: then
 * a large segment blocks its stream, whose later frames are deferred while other streams pass.
 *
 * <p>Owned by the link's executor. Deterministic. {@link CreditQueues#exceedsLimit} limits its size.
 */
final class SegmentQueue {
    private static final long NO_BATCH = Long.MAX_VALUE;

    private record Entry(Segment segment, long batch) {}

    private final ArrayDeque<Entry> pending = new ArrayDeque<>();
    /** Segments that wait for the end of the transfer. All are older than the pending ones. */
    private final ArrayDeque<Entry> deferred = new ArrayDeque<>();

    private final Set<Long> blockedStreams = new HashSet<>();
    private final IdentityHashMap<byte[], Integer> bodyReferences = new IdentityHashMap<>();
    private long transferBatch = NO_BATCH;
    private long bytes;

    /** @param batch numbers the link's batches of segments, across all traffic classes */
    void add(Segment segment, long batch) {
        pending.add(new Entry(segment, batch));
        addBytes(segment);
    }

    /**
     * Removes and returns the next segment that may be sent, or null. If it is large, the caller must transfer it, and
     * call {@link #onTransferComplete} afterwards.
     *
     * @param batchLimit only segments of earlier batches are returned
     * @param mayStartTransfer whether a large segment may be returned
     */
    @Nullable
    Segment poll(long batchLimit, Predicate<Segment> isLarge, boolean mayStartTransfer) {
        while (hasPending() && pending.element().batch() < batchLimit) {
            Entry entry = pending.remove();
            Segment segment = entry.segment();
            boolean isInOrder = segment.mayOvertake(blockedStreams);
            if (isInOrder && !isLarge.test(segment)) {
                subtractBytes(segment);
                return segment;
            }
            if (!segment.hasSingleStream()) {
                split(entry);
                continue;
            }
            blockedStreams.add(segment.firstStream());
            if (isInOrder && mayStartTransfer) {
                transferBatch = entry.batch();
                subtractBytes(segment);
                return segment;
            }
            deferred.add(entry);
        }
        return null;
    }

    /** Whether there are segments that might be sent before the transfer is complete. */
    boolean hasPending() {
        return !pending.isEmpty() && !blockedStreams.contains(Segment.ALL_STREAMS);
    }

    private void split(Entry entry) {
        subtractBytes(entry.segment());
        List<Segment> segments = entry.segment().splitByStream();
        for (int i = segments.size() - 1; i >= 0; i--) {
            pending.addFirst(new Entry(segments.get(i), entry.batch()));
            addBytes(segments.get(i));
        }
    }

    /** Unblocks all streams. Called when a transfer of any traffic class is complete. */
    void onTransferComplete() {
        while (!deferred.isEmpty()) {
            pending.addFirst(deferred.removeLast());
        }
        blockedStreams.clear();
        transferBatch = NO_BATCH;
    }

    /** Returns the oldest batch that is not completely sent, or {@link Long#MAX_VALUE}. */
    long oldestBatch() {
        Entry oldest = deferred.isEmpty() ? pending.peek() : deferred.peek();
        return Math.min(transferBatch, oldest == null ? NO_BATCH : oldest.batch());
    }

    /** Returns the size of the queued payloads. Each shared body counts once. */
    long bytes() {
        return bytes;
    }

    private void addBytes(Segment segment) {
        byte[] body = segment.body();
        boolean isFirstUse = body != null && bodyReferences.merge(body, 1, Integer::sum) == 1;
        bytes += isFirstUse ? segment.totalBytes() : segment.payloadBytes();
    }

    private void subtractBytes(Segment segment) {
        byte[] body = segment.body();
        boolean isLastUse =
                body != null && bodyReferences.computeIfPresent(body, (key, n) -> n == 1 ? null : n - 1) == null;
        bytes -= isLastUse ? segment.totalBytes() : segment.payloadBytes();
    }

    Stream<Segment> segments() {
        return Stream.concat(deferred.stream(), pending.stream()).map(Entry::segment);
    }

    /** Releases all segments. Called when the link closes. */
    void clear() {
        segments().forEach(segment -> segment.bytes().release());
        pending.clear();
        deferred.clear();
        bodyReferences.clear();
        bytes = 0;
    }
}
