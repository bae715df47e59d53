package io.leveret.node.cluster.peer;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The frames of a link that wait for the peer's credit: one queue for each class of traffic, served in the order of
 * {@link TrafficClass}. Owned by the link's executor, except {@link #charge} and {@link #isFull}. Bound: {@link #exceedsLimit}.
 */
final class CreditQueues {
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** The set of all classes, as {@link #fullMask} returns it. */
    static final int ALL_CLASSES = (1 << TrafficClass.COUNT) - 1;

    /** A leader may get a message of the maximum size from each of three nodes, and smaller ones beside them. */
    private static final int MAX_OVERSIZED_MESSAGES = 4;

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no generic arrays
    private final ArrayDeque<Segment>[] queues = new ArrayDeque[TrafficClass.COUNT];

    private final long[] inFlightBytes = new long[TrafficClass.COUNT];

    /** Payload bytes from the moment they enter an outbox until their credit returns. */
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

    /** The classes that a charge has filled since the last call. Credit may have returned before the owner saw them full. */
    int takeFilledMask() {
        return filledMask.getAndSet(0);
    }

    /** Whether senders that can wait must wait. Backfill also waits for live traffic. */
    boolean isFull(TrafficClass trafficClass) {
        return chargedBytes.get(trafficClass.ordinal()) >= trafficClass.windowBytes
                || (trafficClass == TrafficClass.BACKFILL && isFull(TrafficClass.LIVE));
    }

    /** The classes that are full, a bit for each. */
    int fullMask() {
        int mask = 0;
        for (TrafficClass each : CLASSES) {
            mask |= isFull(each) ? 1 << each.ordinal() : 0;
        }
        return mask;
    }

    void add(Segment segment) {
        ArrayDeque<Segment> queue = queues[segment.trafficClass().ordinal()];
        waitingBytes += retainedBytes(segment, queue.peekLast());
        queue.add(segment);
    }

    /** A body counts once for adjacent segments. */
    private static long retainedBytes(Segment segment, @Nullable Segment neighbour) {
        byte[] body = segment.body();
        boolean isCounted = neighbour != null && neighbour.body() == body;
        return segment.payloadBytes() + (body == null || isCounted ? 0L : body.length);
    }

    /**
     * Passes on what credit allows.
     *
     * @param writer returns the size of the shared body if it had to send that too, else 0
     */
    void send(ToIntFunction<Segment> writer) {
        for (TrafficClass each : CLASSES) {
            int classIndex = each.ordinal();
            ArrayDeque<Segment> queue = queues[classIndex];
            boolean maySend = each != TrafficClass.BACKFILL || queues[TrafficClass.LIVE.ordinal()].isEmpty();
            while (maySend && !queue.isEmpty() && inFlightBytes[classIndex] < each.windowBytes) {
                Segment segment = queue.remove();
                waitingBytes -= retainedBytes(segment, queue.peek());
                int bodyBytes = writer.applyAsInt(segment);
                charge(each, bodyBytes);
                inFlightBytes[classIndex] += segment.payloadBytes() + bodyBytes;
            }
        }
    }

    /** The peer gives credit back. @return false for more than is in use */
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

    /** Whether more waits than may. A few messages may each be as large as the bound. */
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

    /** The link has ended. */
    void clear() {
        for (ArrayDeque<Segment> queue : queues) {
            queue.forEach(segment -> segment.bytes().release());
            queue.clear();
        }
    }
}
