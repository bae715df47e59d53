package io.leveret.node.clients;

import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/**
 * Briefly pauses socket reads as {@link ReadCoalescingPolicy} directs, to batch publishes. A pause ends early when
 * anything is sent to the client, which may be waiting for it. Used on the connection's event loop.
 */
final class ReadCoalescer {
    private final ReadingGate gate;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final ReadCoalescingPolicy policy;
    private long lastPublishCount;

    ReadCoalescer(ReadingGate gate, SerialExecutor executor, NodeClock clock) {
        this.gate = gate;
        this.executor = executor;
        this.clock = clock;
        this.policy = new ReadCoalescingPolicy(clock.nanoTime());
    }

    /** Called after the frames from a read of this size have been handled. */
    void afterRead(int bytes) {
        if (bytes > 0 && gate.publishCount() != lastPublishCount) {
            lastPublishCount = gate.publishCount();
            if (policy.recordRead(clock.nanoTime(), lastPublishCount, bytes, gate.isOnlyStreaming())) {
                gate.pause(executor.schedule(gate::endPause, ReadCoalescingPolicy.PAUSE_NANOS));
            }
        }
    }
}
