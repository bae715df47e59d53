package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.NodeClock;
import java.util.concurrent.TimeUnit;

/**
 * Decides how much unsent data Netty and the kernel may each hold for a link. No frame can overtake that data, so it is
 * small on a slow link. A fast link drains more in the same time, and saves system calls and wake-ups with it. Owned by
 * the link's executor. Deterministic.
 */
final class SendBufferSizer {
    static final int SMALL_BYTES = 64 << 10;
    static final int LARGE_BYTES = 1 << 20;

    /** Long enough that the burst of acks after a peer's pause does not make a slow link look fast. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long FAST_BYTES_PER_INTERVAL = 8 << 20;

    private final NodeClock clock;
    private long startNanos;
    private long startOffset;
    private int bytes = SMALL_BYTES;

    SendBufferSizer(NodeClock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /** Records the offset that the peer has acknowledged, and returns the size to use. */
    int onAcknowledged(long offset) {
        long elapsedNanos = clock.nanoTime() - startNanos;
        if (elapsedNanos >= INTERVAL_NANOS) {
            double intervals = (double) elapsedNanos / INTERVAL_NANOS;
            bytes = offset - startOffset >= intervals * FAST_BYTES_PER_INTERVAL ? LARGE_BYTES : SMALL_BYTES;
            startNanos += elapsedNanos;
            startOffset = offset;
        }
        return bytes;
    }
}
