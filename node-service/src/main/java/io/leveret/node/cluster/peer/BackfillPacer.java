package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.NodeClock;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Limits a link's backfill in flight to what the link delivered in the last two round trips plus a margin. Left to TCP,
 * backfill fills the buffer of the slowest router, where it delays live frames and causes their loss. The window grows
 * while acks return within that period, and shrinks once they take longer.
 *
 * <p>Owned by the link's executor. Deterministic. Holds an entry per write in flight, and per ack of the last period.
 */
final class BackfillPacer {
    /** One chunk is in transit while the other is acknowledged. */
    private static final int MIN_WINDOW_BYTES = 2 * ChunkedTransfer.CHUNK_BYTES;

    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A longer round trip is accepted only after this long without backfill, which would otherwise inflate it. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Write(long endOffset, long bytes) {}

    private record Ack(long nanos, long bytes) {}

    private final NodeClock clock;
    private final ArrayDeque<Write> writes = new ArrayDeque<>();
    private final ArrayDeque<Ack> recentAcks = new ArrayDeque<>();
    private long inFlightBytes;
    private long recentlyAckedBytes;
    private long ackedOffset;
    private long roundTripNanos;
    private long lastWriteNanos;

    BackfillPacer(NodeClock clock) {
        this.clock = clock;
        this.lastWriteNanos = clock.nanoTime() - IDLE_NANOS;
    }

    boolean isFull() {
        return inFlightBytes >= Math.max(MIN_WINDOW_BYTES, recentlyAckedBytes);
    }

    /** Records backfill that ends at this offset of the link's {@link RetransmitBuffer}. */
    void onWritten(long endOffset, long bytes) {
        writes.add(new Write(endOffset, bytes));
        inFlightBytes += bytes;
        lastWriteNanos = clock.nanoTime();
    }

    /** Records an ack. All traffic counts towards the window, so that a busy link does not starve backfill. */
    void onAcknowledged(long offset) {
        while (!writes.isEmpty() && writes.element().endOffset() <= offset) {
            inFlightBytes -= writes.remove().bytes();
        }
        long now = clock.nanoTime();
        recentAcks.add(new Ack(now, offset - ackedOffset));
        recentlyAckedBytes += offset - ackedOffset;
        ackedOffset = offset;
        while (now - recentAcks.element().nanos() > 2 * roundTripNanos + MARGIN_NANOS) {
            recentlyAckedBytes -= recentAcks.remove().bytes();
        }
    }

    void onRoundTripMeasured(long nanos) {
        if (roundTripNanos == 0 || nanos < roundTripNanos || clock.nanoTime() - lastWriteNanos >= IDLE_NANOS) {
            roundTripNanos = nanos;
        }
    }
}
