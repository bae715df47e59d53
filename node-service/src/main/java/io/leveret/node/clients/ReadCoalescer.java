package io.leveret.node.clients;

import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/**
 * Makes the pauses that {@link ReadCoalescingPolicy} asks for. A pause ends early when the client is sent something, such as a
 * confirm, because it may have waited for that. Used on the connection's event loop.
 */
public final class ReadCoalescer {
    private final ReadingGate readingGate;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final ReadCoalescingPolicy policy;
    private long lastPublishCount;

    public ReadCoalescer(ReadingGate readingGate, SerialExecutor executor, NodeClock clock) {
        this.readingGate = readingGate;
        this.executor = executor;
        this.clock = clock;
        this.policy = new ReadCoalescingPolicy(clock.nanoTime());
    }

    /** The frames of a read of this size are handled. */
    public void afterRead(int bytes) {
        if (bytes > 0 && readingGate.publishCount() != lastPublishCount) {
            lastPublishCount = readingGate.publishCount();
            if (policy.recordRead(clock.nanoTime(), lastPublishCount, bytes)) {
                readingGate.pause(executor.schedule(readingGate::endPause, ReadCoalescingPolicy.PAUSE_NANOS));
            }
        }
    }
}
