package io.leveret.node.clients;

import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/**
 * Makes the pauses that {@link ReadCoalescingPolicy} asks for. A pause ends early when the client is sent something, such as a
 * confirm, because it may have waited for that. Used on the connection's event loop.
 */
public final class ReadCoalescer {
    private final ReadingGate reading;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final ReadCoalescingPolicy coalescing;
    private long publishes;

    public ReadCoalescer(ReadingGate reading, SerialExecutor executor, NodeClock clock) {
        this.reading = reading;
        this.executor = executor;
        this.clock = clock;
        this.coalescing = new ReadCoalescingPolicy(clock.nanoTime());
    }

    /** The frames of a read of this size are handled. */
    public void afterRead(int bytes) {
        if (bytes > 0 && reading.publishes() != publishes) {
            publishes = reading.publishes();
            if (coalescing.pausesAfter(clock.nanoTime(), publishes, bytes)) {
                reading.pause(executor.schedule(reading::endPause, ReadCoalescingPolicy.PAUSE_NANOS));
            }
        }
    }
}
