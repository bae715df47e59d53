package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.NodeClock;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The probes of one link, one at a time, and its round-trip time. That is the least of the last few, so a pause of the peer
 * does not look like distance. Owned by the link's executor, but any thread may read the time.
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

    /** Null until the peer has answered a probe, which releases before 1.1.0 never do. */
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

    /** The probe went with its connection. */
    void onProbeLost() {
        isProbePending = false;
    }
}
