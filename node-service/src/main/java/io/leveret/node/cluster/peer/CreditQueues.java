package io.leveret.node.cluster.peer;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Queues a link's frames until the peer grants flow-control credit. There is one queue per traffic class, served in the
 * order of {@link TrafficClass}. Owned by the link's executor, except for {@link #charge} and {@link #isFull}. The link
 * limits the backlog with {@link #exceedsLimit}.
 */
final class CreditQueues {
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** Bit mask of all traffic classes, in the format of {@link #fullMask}. */
    static final int ALL_CLASSES = (1 << TrafficClass.COUNT) - 1;

    /** The backlog may hold this many maximum-size messages: one from each of three nodes, plus some slack. */
    private static final int MAX_OVERSIZED_MESSAGES = 4;

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no generic arrays
    private final ArrayDeque<Segment>[] queues = new ArrayDeque[TrafficClass.COUNT];

    private final long[] inFlightBytes = new long[TrafficClass.COUNT];

    /** Payload bytes per traffic class that were submitted for sending and are not yet credited by the peer. */
    private final AtomicLongArray chargedBytes = new AtomicLongArray(TrafficClass.COUNT);

    private final AtomicInteger filledMask = new AtomicInteger();

    private long waitingBytes;

    CreditQueues() {
        for (int i = 0; i < queues.length; i++) {
            queues[i] = new ArrayDeque<>();
        }
    }

    void charge(TrafficClass trafficClass, int bytes) {
        if (chargedBytes.addAndGet(trafficClass.ordinal(), bytes) >= trafficClass.windowBytes) {
            int backfillBit = trafficClass == TrafficClass.LIVE ? 1 << TrafficClass.BACKFILL.ordinal() : 0;
            filledMask.accumulateAndGet(1 << trafficClass.ordinal() | backfillBit, (a, b) -> a | b);
        }
    }

    /** Returns and clears the bit mask of the traffic classes that were full at any time since the last call. */
    int takeFilledMask() {
        return filledMask.getAndSet(0);
    }

    /** Whether senders of this traffic class should wait. Mirror backfill also waits while live traffic is full. */
    boolean isFull(TrafficClass trafficClass) {
        return chargedBytes.get(trafficClass.ordinal()) >= trafficClass.windowBytes
                || (trafficClass == TrafficClass.BACKFILL && isFull(TrafficClass.LIVE));
    }

    /** Returns a bit mask of the traffic classes whose flow-control window is full. */
    int fullMask() {
        int mask = 0;
        for (TrafficClass trafficClass : CLASSES) {
            mask |= isFull(trafficClass) ? 1 << trafficClass.ordinal() : 0;
        }
        return mask;
    }

    void add(Segment segment) {
        ArrayDeque<Segment> queue = queues[segment.trafficClass().ordinal()];
        waitingBytes += retainedBytes(segment, queue.peekLast());
        queue.add(segment);
    }

    /** Returns the memory that a segment retains. A body shared with the adjacent segment is counted only once. */
    private static long retainedBytes(Segment segment, @Nullable Segment neighbour) {
        byte[] body = segment.body();
        boolean isCounted = neighbour != null && neighbour.body() == body;
        return segment.payloadBytes() + (body == null || isCounted ? 0L : body.length);
    }

    /** Writes queued segments while there is credit. The writer returns the size of any shared body that it sent. */
    void send(ToIntFunction<Segment> writer) {
        for (TrafficClass trafficClass : CLASSES) {
            int classIndex = trafficClass.ordinal();
            ArrayDeque<Segment> queue = queues[classIndex];
            boolean maySend = trafficClass != TrafficClass.BACKFILL || queues[TrafficClass.LIVE.ordinal()].isEmpty();
            while (maySend && !queue.isEmpty() && inFlightBytes[classIndex] < trafficClass.windowBytes) {
                Segment segment = queue.remove();
                waitingBytes -= retainedBytes(segment, queue.peek());
                int bodyBytes = writer.applyAsInt(segment);
                charge(trafficClass, bodyBytes);
                inFlightBytes[classIndex] += segment.payloadBytes() + bodyBytes;
            }
        }
    }

    /** Applies credit returned by the peer. Returns false if it is invalid or exceeds the bytes in flight. */
    boolean release(int classIndex, long bytes) {
        if (classIndex < 0 || classIndex >= TrafficClass.COUNT || bytes < 0 || bytes > inFlightBytes[classIndex]) {
            return false;
        }
        inFlightBytes[classIndex] -= bytes;
        chargedBytes.addAndGet(classIndex, -bytes);
        return true;
    }

    long waitingBytes() {
        return waitingBytes;
    }

    /** Whether the backlog exceeds the limit, allowing for a few messages that are each as large as the limit. */
    boolean exceedsLimit(long maxBytes) {
        if (waitingBytes <= maxBytes) {
            return false;
        }
        long largest = largestSegmentBytes();
        return waitingBytes > Math.max(maxBytes + largest, MAX_OVERSIZED_MESSAGES * largest);
    }

    private int largestSegmentBytes() {
        int largest = 0;
        for (ArrayDeque<Segment> queue : queues) {
            for (Segment segment : queue) {
                largest = Math.max(largest, (int) retainedBytes(segment, null));
            }
        }
        return largest;
    }

    /** Releases all queued segments. Called when the link closes. */
    void clear() {
        for (ArrayDeque<Segment> queue : queues) {
            queue.forEach(segment -> segment.bytes().release());
            queue.clear();
        }
    }
}
