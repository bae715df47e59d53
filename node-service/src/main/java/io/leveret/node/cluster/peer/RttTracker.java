package io.leveret.node.cluster.peer;

import io.leveret.node.runtime.NodeClock;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The probes of one link, one at a time, and its round-trip time. That is the least of the last few, so a pause of the peer
 * does not look like distance. Owned by the link's executor, but any thread may read the time.
 */
final class RttTracker {

    private static final int KEPT = 8;

    private final NodeClock clock;
    private final long[] last = new long[KEPT];
    private long count;
    private long sentAt;
    private boolean isUnanswered;
    private volatile @Nullable Long least;

    RttTracker(NodeClock clock) {
        this.clock = clock;
    }

    boolean isUnanswered() {
        return isUnanswered;
    }

    /** Null until the peer has answered a probe, which releases before 1.1.0 never do. */
    @Nullable
    Long nanos() {
        return least;
    }

    void sent() {
        isUnanswered = true;
        sentAt = clock.nanoTime();
    }

    void answered() {
        if (isUnanswered) {
            isUnanswered = false;
            last[(int) (count++ % KEPT)] = clock.nanoTime() - sentAt;
            least = Arrays.stream(last).limit(count).min().orElseThrow();
        }
    }

    /** The probe went with its connection. */
    void lost() {
        isUnanswered = false;
    }
}
