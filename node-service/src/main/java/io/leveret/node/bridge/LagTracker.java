package io.leveret.node.bridge;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks how far a bridge is behind its source queue. It samples how many messages had arrived at each point in time,
 * and compares that with the number transferred. Used for one run of a bridge. Deterministic.
 */
final class LagTracker {
    /** At one sample per second, this covers over two hours. Beyond that, the reported lag keeps growing. */
    private static final int MAX_SAMPLES = 10_000;

    private record Sample(long atMillis, long total) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long received;
    private long transferred;
    /** The time of the previous sample. */
    private long lastSampleMillis;

    /** Records a message delivered by the source. */
    void recordReceived() {
        received++;
    }

    /** Returns the number of messages that the source has delivered. */
    long receivedCount() {
        return received;
    }

    /** Records messages confirmed by the target. */
    void recordTransferred(int count) {
        transferred += count;
    }

    /**
     * Records the length of the source queue. Messages that the source has just sent may still be in flight, so the
     * current total is attributed to the time of the previous sample.
     *
     * @param nowMillis the time at which the source was queried
     * @return the time, in epoch milliseconds, up to which all queued messages have been transferred; 0 if unknown
     */
    long sample(long nowMillis, long backlog) {
        long total = received + backlog;
        while (!samples.isEmpty() && samples.getLast().total() > total) {
            // The queue was full, and has dropped messages.
            samples.removeLast();
        }
        if (lastSampleMillis != 0 && samples.size() < MAX_SAMPLES) {
            samples.add(new Sample(lastSampleMillis, total));
        }
        lastSampleMillis = nowMillis;
        long caughtUpToMillis = 0;
        while (!samples.isEmpty() && samples.element().total() <= transferred) {
            caughtUpToMillis = samples.remove().atMillis();
        }
        return caughtUpToMillis;
    }

    /** Returns the number of messages that were received but are not confirmed yet. */
    long inFlightCount() {
        return received - transferred;
    }
}
