package io.leveret.node.cluster.peer;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unsent segments of one traffic class. They leave in order, unless there is a backlog or a large segment. They are
 * then sorted into one lane per stream, and a lane may pass others in two cases:
 *
 * <ul>
 * <li>The other lane waits for the end of the link's {@link ChunkedTransfer}.
 * <li>It has sent the least. Such overtaking gets at most a quarter of the bytes, so the oldest segment never starves.
 * </ul>
 *
 * <p>Owned by the link's executor. Deterministic. {@link CreditQueues#exceedsLimit} limits its size.
 */
final class SegmentQueue {
    /** A backlog up to this size is not sorted, because that copies segments which have several streams. */
    private static final int MAX_UNSORTED_BYTES = 512 << 10;

    /** Limits the allowance, so that a segment that needs a transfer never overtakes. */
    private static final int MAX_ALLOWANCE_BYTES = ChunkedTransfer.MAX_UNCHUNKED_BYTES;

    private static final int IN_ORDER_BYTES_PER_OVERTAKING_BYTE = 3;
    private static final long NO_BATCH = Long.MAX_VALUE;
    private static final Comparator<Lane> BY_AGE =
            Comparator.comparingLong(lane -> lane.head().number());

    /** @param number orders the entries of all lanes; 0 until the entry is sorted */
    private record Entry(Segment segment, long batch, long number) {}

    /** The sorted segments of one stream. Its head and {@code sentBytes} change only while it is in no sorted set. */
    private static final class Lane {
        final long stream;
        final ArrayDeque<Entry> entries = new ArrayDeque<>(1);
        long sentBytes;

        Lane(long stream) {
            this.stream = stream;
        }

        Entry head() {
            return entries.element();
        }

        long headBytes() {
            return head().segment().totalBytes();
        }
    }

    /** Segments that are not sorted yet. All are younger than those in the lanes. */
    private final ArrayDeque<Entry> pending = new ArrayDeque<>();

    /** By stream. A lane of {@link Segment#ALL_STREAMS} is always the only one. */
    private final Map<Long, Lane> lanes = new HashMap<>();

    private final NavigableSet<Lane> ready = new TreeSet<>(BY_AGE);

    /** The ready lanes whose head is small enough to overtake, least served first. */
    private final NavigableSet<Lane> overtakers =
            new TreeSet<>(Comparator.<Lane>comparingLong(lane -> lane.sentBytes + lane.headBytes())
                    .thenComparing(BY_AGE));

    /** Lanes with a large head, which wait for the end of the transfer. */
    private final NavigableSet<Lane> deferred = new TreeSet<>(BY_AGE);

    private final IdentityHashMap<byte[], Integer> bodyReferences = new IdentityHashMap<>();
    private @Nullable Lane transferLane;
    private long transferBatch = NO_BATCH;
    private long allowanceBytes = MAX_ALLOWANCE_BYTES;
    private long lastNumber;
    private long bytes;

    /** @param batch numbers the link's batches of segments, across all traffic classes */
    void add(Segment segment, long batch) {
        pending.add(new Entry(segment, batch, 0));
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
        if (lanes.isEmpty()
                && bytes <= MAX_UNSORTED_BYTES
                && hasUnsortedBefore(batchLimit)
                && !isLarge.test(pending.element().segment())) {
            Segment segment = pending.remove().segment();
            subtractBytes(segment);
            return segment;
        }
        sortIntoLanes(batchLimit);
        while (!mayStartTransfer
                && !ready.isEmpty()
                && isLarge.test(ready.first().head().segment())) {
            deferred.add(ready.pollFirst());
        }
        if (ready.isEmpty()) {
            return null;
        }
        Lane lane = pollLane();
        Entry entry = lane.entries.remove();
        lane.sentBytes += entry.segment().totalBytes();
        if (isLarge.test(entry.segment())) {
            transferLane = lane;
            transferBatch = entry.batch();
        } else {
            schedule(lane);
        }
        subtractBytes(entry.segment());
        return entry.segment();
    }

    /** Returns false if no segment can be sent before the transfer is complete. */
    boolean hasPending() {
        return !pending.isEmpty() || !ready.isEmpty();
    }

    private boolean hasUnsortedBefore(long batchLimit) {
        return !pending.isEmpty() && pending.element().batch() < batchLimit;
    }

    private void sortIntoLanes(long batchLimit) {
        while (hasUnsortedBefore(batchLimit) && !lanes.containsKey(Segment.ALL_STREAMS)) {
            Segment segment = pending.element().segment();
            if (!segment.hasSingleStream()) {
                split(pending.remove());
            } else if (segment.firstStream() == Segment.ALL_STREAMS && !lanes.isEmpty()) {
                return;
            } else {
                Lane lane = lanes.computeIfAbsent(segment.firstStream(), Lane::new);
                lane.entries.add(new Entry(segment, pending.remove().batch(), ++lastNumber));
                if (lane.entries.size() == 1 && lane != transferLane) {
                    schedule(lane);
                }
            }
        }
    }

    private void split(Entry entry) {
        subtractBytes(entry.segment());
        List<Segment> segments = entry.segment().splitByStream();
        for (int i = segments.size() - 1; i >= 0; i--) {
            pending.addFirst(new Entry(segments.get(i), entry.batch(), 0));
            addBytes(segments.get(i));
        }
    }

    /** Takes the least served lane if the allowance covers its head, and otherwise the lane with the oldest head. */
    private Lane pollLane() {
        Lane lane = ready.first();
        Lane overtaker = overtakers.isEmpty() ? lane : overtakers.first();
        if (overtaker != lane && overtaker.headBytes() <= allowanceBytes) {
            lane = overtaker;
            allowanceBytes -= lane.headBytes();
        } else {
            allowanceBytes += lane.headBytes() / IN_ORDER_BYTES_PER_OVERTAKING_BYTE;
            allowanceBytes = Math.min(allowanceBytes, MAX_ALLOWANCE_BYTES);
        }
        ready.remove(lane);
        overtakers.remove(lane);
        return lane;
    }

    /** Makes a lane ready, or removes it if it is empty. */
    private void schedule(Lane lane) {
        if (lane.entries.isEmpty()) {
            lanes.remove(lane.stream);
            return;
        }
        ready.add(lane);
        if (lane.headBytes() <= MAX_ALLOWANCE_BYTES) {
            overtakers.add(lane);
        }
    }

    /** Unblocks all streams. Called when a transfer of any traffic class is complete. */
    void onTransferComplete() {
        deferred.forEach(this::schedule);
        deferred.clear();
        if (transferLane != null) {
            schedule(transferLane);
        }
        transferLane = null;
        transferBatch = NO_BATCH;
    }

    /** Returns the oldest batch that is not completely sent, or {@link Long#MAX_VALUE}. */
    long oldestBatch() {
        long unsorted = pending.isEmpty() ? NO_BATCH : pending.element().batch();
        return Math.min(Math.min(transferBatch, unsorted), Math.min(oldestBatch(ready), oldestBatch(deferred)));
    }

    private static long oldestBatch(NavigableSet<Lane> byAge) {
        return byAge.isEmpty() ? NO_BATCH : byAge.first().head().batch();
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
        return Stream.concat(lanes.values().stream().flatMap(lane -> lane.entries.stream()), pending.stream())
                .map(Entry::segment);
    }

    /** Releases all segments. Called when the link closes. */
    void clear() {
        segments().forEach(segment -> segment.bytes().release());
        List.of(pending, ready, overtakers, deferred, lanes.values()).forEach(Collection::clear);
        transferLane = null;
        bodyReferences.clear();
        bytes = 0;
    }
}
