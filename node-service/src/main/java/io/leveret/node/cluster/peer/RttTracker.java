package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.NodeClock;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Measures a link's round-trip time, with one probe in flight at a time. Reports the minimum of recent samples, so that
 * a peer's pause is not mistaken for latency. Owned by the link's executor, but the result may be read from any thread.
 */
final class RttTracker {

    private static final int SAMPLE_WINDOW = 8;

    private final NodeClock clock;
    private final long[] samples = new long[SAMPLE_WINDOW];
    private long sampleCount;
    private long sentAt;
    private boolean isProbePending;
    private volatile @Nullable Long minRttNanos;

    RttTracker(NodeClock clock) {
        this.clock = clock;
    }

    boolean isProbePending() {
        return isProbePending;
    }

    /** Returns the round-trip time, or null until the peer responds to a probe. Releases before 1.1.0 never do. */
    @Nullable
    Long rttNanos() {
        return minRttNanos;
    }

    void onProbeSent() {
        isProbePending = true;
        sentAt = clock.nanoTime();
    }

    void onProbeResponse() {
        if (isProbePending) {
            isProbePending = false;
            samples[(int) (sampleCount++ % SAMPLE_WINDOW)] = clock.nanoTime() - sentAt;
            minRttNanos = Arrays.stream(samples).limit(sampleCount).min().orElseThrow();
        }
    }

    /** Called when the pending probe is lost with its connection. */
    void onProbeLost() {
        isProbePending = false;
    }
}
