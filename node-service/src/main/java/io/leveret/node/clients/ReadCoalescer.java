package io.leveret.node.clients;

import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/**
 * Applies the pauses that {@link ReadCoalescingPolicy} decides on. A pause ends early when something such as a confirm
 * is sent to the client, which may have been waiting for it. Used on the connection's event loop.
 */
final class ReadCoalescer {
    private final ReadingGate readingGate;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final ReadCoalescingPolicy policy;
    private long lastPublishCount;

    ReadCoalescer(ReadingGate readingGate, SerialExecutor executor, NodeClock clock) {
        this.readingGate = readingGate;
        this.executor = executor;
        this.clock = clock;
        this.policy = new ReadCoalescingPolicy(clock.nanoTime());
    }

    /** Called after the frames from a read of this size have been handled. */
    void afterRead(int bytes) {
        if (bytes > 0 && readingGate.publishCount() != lastPublishCount) {
            lastPublishCount = readingGate.publishCount();
            if (policy.recordRead(clock.nanoTime(), lastPublishCount, bytes)) {
                readingGate.pause(executor.schedule(readingGate::endPause, ReadCoalescingPolicy.PAUSE_NANOS));
            }
        }
    }
}
