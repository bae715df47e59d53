package io.leveret.node.cluster.peer;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queues a link's frames until the peer grants flow-control credit and the socket has capacity. The traffic classes and
 * the current {@link ChunkedTransfer} take turns of about one chunk each, so none starves the others.
 *
 * <p>Owned by the link's executor, except for {@link #charge}, {@link #isFull} and the reserves. The link limits the
 * backlog with {@link #exceedsLimit}.
 */
final class CreditQueues {
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** Bit mask of all traffic classes, in the format of {@link #fullMask}. */
    static final int ALL_CLASSES = (1 << TrafficClass.COUNT) - 1;

    /** The backlog may hold this many maximum-size messages: one from each of three nodes, plus some slack. */
    private static final int MAX_OVERSIZED_MESSAGES = 4;

    /** The turn of the transfer, which follows those of the traffic classes. */
    private static final int TRANSFER_TURN = TrafficClass.COUNT;

    private static final int TURNS = TRANSFER_TURN + 1;

    private final SegmentQueue[] queues = new SegmentQueue[TrafficClass.COUNT];

    /** Uncredited bytes per traffic class. A transfer counts only at its end, so that it leaves credit for others. */
    private final long[] inFlightBytes = new long[TrafficClass.COUNT];

    /** Payload bytes per traffic class that were submitted for sending and are not yet credited by the peer. */
    private final AtomicLongArray chargedBytes = new AtomicLongArray(TrafficClass.COUNT);

    private final AtomicInteger filledMask = new AtomicInteger();
    private final AtomicLongArray usedReserveBytes = new AtomicLongArray(Reserve.values().length);

    private @Nullable ChunkedTransfer transfer;
    private long nextBatch;
    private int nextTurn;

    CreditQueues() {
        for (int i = 0; i < queues.length; i++) {
            queues[i] = new SegmentQueue();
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

    boolean hasReserve(Reserve reserve) {
        return usedReserveBytes.get(reserve.ordinal()) < Reserve.MAX_BYTES;
    }

    void useReserve(Reserve reserve, long bytes) {
        usedReserveBytes.addAndGet(reserve.ordinal(), bytes);
    }

    /** Returns a bit mask of the traffic classes whose flow-control window is full. */
    int fullMask() {
        int mask = 0;
        for (TrafficClass trafficClass : CLASSES) {
            mask |= isFull(trafficClass) ? 1 << trafficClass.ordinal() : 0;
        }
        return mask;
    }

    /** Adds the segments of one batch of an outbox. */
    void add(List<Segment> segments) {
        for (Segment segment : segments) {
            queues[segment.trafficClass().ordinal()].add(segment, nextBatch);
        }
        nextBatch++;
    }

    /** Writes queued segments while there is credit. Returns false if it stopped because the socket is full. */
    boolean send(LinkWriter writer) {
        writer.refreshChunking();
        int idleTurns = 0;
        while (idleTurns < TURNS) {
            if (!writer.ensureCapacity()) {
                return false;
            }
            int turn = nextTurn;
            nextTurn = (turn + 1) % TURNS;
            boolean hasSent = turn == TRANSFER_TURN ? sendChunk(writer) : sendSegments(CLASSES[turn], writer);
            idleTurns = hasSent ? 0 : idleTurns + 1;
        }
        nextTurn = TrafficClass.LIVE.ordinal();
        return true;
    }

    private boolean sendSegments(TrafficClass trafficClass, LinkWriter writer) {
        SegmentQueue queue = queues[trafficClass.ordinal()];
        long batchLimit =
                trafficClass == TrafficClass.BACKFILL ? queues[TrafficClass.LIVE.ordinal()].oldestBatch() : nextBatch;
        long sentBytes = 0;
        while (queue.hasPending()
                && sentBytes < ChunkedTransfer.CHUNK_BYTES
                && credit(trafficClass) > 0
                && !writer.isThrottled(trafficClass)) {
            Segment segment = queue.poll(batchLimit, writer::needsChunks, transfer == null);
            if (segment == null) {
                break;
            }
            if (writer.needsChunks(segment)) {
                transfer = new ChunkedTransfer(segment);
                return true;
            }
            int frameBytes = segment.bytes().readableBytes();
            int bodyBytes = writer.writeSegment(segment);
            onSent(segment, bodyBytes);
            sentBytes += frameBytes + bodyBytes;
        }
        return sentBytes > 0;
    }

    private boolean sendChunk(LinkWriter writer) {
        ChunkedTransfer current = transfer;
        if (current == null || writer.isThrottled(current.segment().trafficClass())) {
            return false;
        }
        writer.writeChunk(current);
        if (current.remainingBytes() == 0) {
            transfer = null;
            Segment segment = current.segment();
            onSent(segment, writer.finishTransfer(segment));
            for (SegmentQueue queue : queues) {
                queue.onTransferComplete();
            }
            // Let another traffic class start the next transfer.
            nextTurn = segment.trafficClass().ordinal() + 1;
        }
        return true;
    }

    private void onSent(Segment segment, int bodyBytes) {
        charge(segment.trafficClass(), bodyBytes);
        inFlightBytes[segment.trafficClass().ordinal()] += segment.payloadBytes() + bodyBytes;
    }

    private long credit(TrafficClass trafficClass) {
        return Math.max(0, trafficClass.windowBytes - inFlightBytes[trafficClass.ordinal()]);
    }

    /** Applies credit returned by the peer. Returns false if it is invalid or exceeds the bytes in flight. */
    boolean release(int classIndex, long bytes) {
        if (classIndex < 0 || classIndex >= TrafficClass.COUNT || bytes < 0 || bytes > inFlightBytes[classIndex]) {
            return false;
        }
        inFlightBytes[classIndex] -= bytes;
        chargedBytes.addAndGet(classIndex, -bytes);
        if (classIndex == TrafficClass.CLIENT.ordinal()) {
            for (int i = 0; i < usedReserveBytes.length(); i++) {
                usedReserveBytes.updateAndGet(i, used -> Math.max(0, used - bytes / Reserve.CREDIT_BYTES_PER_BYTE));
            }
        }
        return true;
    }

    /** Returns the queued bytes that the peer's credit does not cover. */
    long waitingBytes() {
        long bytes = 0;
        for (TrafficClass trafficClass : CLASSES) {
            bytes += queues[trafficClass.ordinal()].bytes() - coveredBytes(trafficClass);
        }
        return bytes;
    }

    /** Returns the bytes that have credit, and wait only for the socket. */
    long sendableBytes() {
        long bytes = transfer == null ? 0 : transfer.remainingBytes();
        for (TrafficClass trafficClass : CLASSES) {
            bytes += coveredBytes(trafficClass);
        }
        return bytes;
    }

    private long coveredBytes(TrafficClass trafficClass) {
        long transferBytes = transfer != null && transfer.segment().trafficClass() == trafficClass
                ? transfer.segment().totalBytes()
                : 0;
        return Math.min(queues[trafficClass.ordinal()].bytes(), Math.max(0, credit(trafficClass) - transferBytes));
    }

    /** Whether the backlog exceeds the limit, allowing for a few messages that are each as large as the limit. */
    boolean exceedsLimit(long maxBytes) {
        long waitingBytes = waitingBytes();
        if (waitingBytes <= maxBytes) {
            return false;
        }
        long largest = Stream.of(queues)
                .flatMap(SegmentQueue::segments)
                .mapToLong(Segment::totalBytes)
                .max()
                .orElse(0);
        return waitingBytes > Math.max(maxBytes + largest, MAX_OVERSIZED_MESSAGES * largest);
    }

    /** Releases all queued segments. Called when the link closes. */
    void clear() {
        for (SegmentQueue queue : queues) {
            queue.clear();
        }
        if (transfer != null) {
            transfer.segment().bytes().release();
            transfer = null;
        }
    }
}
