package io.leveret.node.cluster.peer;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The frames of a link that wait for the peer's credit: one queue for each class of traffic, served in the order of
 * {@link TrafficClass}. Owned by the link's executor, except {@link #charge} and {@link #isFull}. Bound: {@link #isOver}.
 */
final class CreditQueues {
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** The set of all classes, as {@link #full} returns it. */
    static final int ALL = (1 << TrafficClass.COUNT) - 1;

    /** A leader may get a message of the maximum size from each of three nodes, and smaller ones beside them. */
    private static final int LARGEST_AT_ONCE = 4;

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no generic arrays
    private final ArrayDeque<Segment>[] waiting = new ArrayDeque[TrafficClass.COUNT];

    private final long[] underWay = new long[TrafficClass.COUNT];

    /** Payload bytes from the moment they enter an outbox until their credit returns. */
    private final AtomicLongArray charged = new AtomicLongArray(TrafficClass.COUNT);

    private final AtomicInteger filled = new AtomicInteger();

    private long waitingBytes;

    CreditQueues() {
        for (int i = 0; i < waiting.length; i++) {
            waiting[i] = new ArrayDeque<>();
        }
    }

    void charge(TrafficClass trafficClass, int bytes) {
        if (charged.addAndGet(trafficClass.ordinal(), bytes) >= trafficClass.windowBytes) {
            int backfill = trafficClass == TrafficClass.LIVE ? 1 << TrafficClass.BACKFILL.ordinal() : 0;
            filled.accumulateAndGet(1 << trafficClass.ordinal() | backfill, (a, b) -> a | b);
        }
    }

    /** The classes that a charge has filled since the last call. Credit may have returned before the owner saw them full. */
    int takeFilled() {
        return filled.getAndSet(0);
    }

    /** Whether senders that can wait must wait. Backfill also waits for live traffic. */
    boolean isFull(TrafficClass trafficClass) {
        return charged.get(trafficClass.ordinal()) >= trafficClass.windowBytes
                || (trafficClass == TrafficClass.BACKFILL && isFull(TrafficClass.LIVE));
    }

    /** The classes that are full, a bit for each. */
    int full() {
        int full = 0;
        for (TrafficClass each : CLASSES) {
            full |= isFull(each) ? 1 << each.ordinal() : 0;
        }
        return full;
    }

    void add(Segment segment) {
        ArrayDeque<Segment> queue = waiting[segment.trafficClass().ordinal()];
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
            int index = each.ordinal();
            ArrayDeque<Segment> queue = waiting[index];
            boolean mayPass = each != TrafficClass.BACKFILL || waiting[TrafficClass.LIVE.ordinal()].isEmpty();
            while (mayPass && !queue.isEmpty() && underWay[index] < each.windowBytes) {
                Segment segment = queue.remove();
                waitingBytes -= retainedBytes(segment, queue.peek());
                int bodyBytes = writer.applyAsInt(segment);
                charge(each, bodyBytes);
                underWay[index] += segment.payloadBytes() + bodyBytes;
            }
        }
    }

    /** The peer gives credit back. @return false for more than is in use */
    boolean release(int index, long bytes) {
        if (index < 0 || index >= TrafficClass.COUNT || bytes < 0 || bytes > underWay[index]) {
            return false;
        }
        underWay[index] -= bytes;
        charged.addAndGet(index, -bytes);
        return true;
    }

    long waitingBytes() {
        return waitingBytes;
    }

    /** Whether more waits than may. A few messages may each be as large as the bound. */
    boolean isOver(long bytesMax) {
        if (waitingBytes <= bytesMax) {
            return false;
        }
        long largest = largest();
        return waitingBytes > Math.max(bytesMax + largest, LARGEST_AT_ONCE * largest);
    }

    private int largest() {
        int largest = 0;
        for (ArrayDeque<Segment> queue : waiting) {
            for (Segment each : queue) {
                largest = Math.max(largest, (int) retainedBytes(each, null));
            }
        }
        return largest;
    }

    /** The link has ended. */
    void clear() {
        for (ArrayDeque<Segment> queue : waiting) {
            queue.forEach(each -> each.bytes().release());
            queue.clear();
        }
    }
}
