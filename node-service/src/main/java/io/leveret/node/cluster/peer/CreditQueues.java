package io.leveret.node.cluster.peer;

import io.leveret.node.cluster.peer.NettyPeerOutbox.Segment;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The frames of a link that wait for the peer's credit: one queue for each class of traffic, served in the order of
 * {@link PeerClass}. Owned by the link's executor. Bound: {@link #isOver}.
 */
final class CreditQueues {
    private static final PeerClass[] CLASSES = PeerClass.values();
    /** The set of all classes, as {@link #send} returns it. */
    static final int ALL = (1 << PeerClass.COUNT) - 1;

    /** A leader may get a message of the maximum size from each of three nodes, and smaller ones beside them. */
    private static final int LARGEST_AT_ONCE = 4;

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no generic arrays
    private final ArrayDeque<Segment>[] waiting = new ArrayDeque[PeerClass.COUNT];

    private final long[] underWay = new long[PeerClass.COUNT];
    private long waitingBytes;

    CreditQueues() {
        for (int i = 0; i < waiting.length; i++) {
            waiting[i] = new ArrayDeque<>();
        }
    }

    void add(Segment segment) {
        waiting[segment.trafficClass().ordinal()].add(segment);
        waitingBytes += segment.payloadBytes();
    }

    /** Passes on what credit allows. @return the classes that must wait, a bit for each */
    int send(Consumer<Segment> writer) {
        int blocked = 0;
        for (PeerClass each : CLASSES) {
            int index = each.ordinal();
            ArrayDeque<Segment> queue = waiting[index];
            boolean mayPass = each != PeerClass.BACKFILL || waiting[PeerClass.LIVE.ordinal()].isEmpty();
            while (mayPass && !queue.isEmpty() && underWay[index] < each.windowBytes) {
                Segment segment = queue.remove();
                waitingBytes -= segment.payloadBytes();
                underWay[index] += segment.payloadBytes();
                writer.accept(segment);
            }
            if (!mayPass || !queue.isEmpty() || underWay[index] >= each.windowBytes) {
                blocked |= 1 << index;
            }
        }
        return blocked;
    }

    /** The peer gives credit back. @return false for more than is in use */
    boolean release(int index, long bytes) {
        if (index < 0 || index >= PeerClass.COUNT || bytes < 0 || bytes > underWay[index]) {
            return false;
        }
        underWay[index] -= bytes;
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
                largest = Math.max(largest, each.payloadBytes());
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
