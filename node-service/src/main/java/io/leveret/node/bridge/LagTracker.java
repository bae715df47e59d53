package io.leveret.node.bridge;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks how far a bridge is behind its source queue. It samples how many messages had arrived at each point in time,
 * and compares that with the number transferred. Used for one run of a bridge. Deterministic.
 */
final class LagTracker {
    /** Over two hours of samples at one per second. While the buffer is full, the reported lag keeps growing. */
    private static final int MAX_SAMPLES = 10_000;

    private record Sample(long atMillis, long total) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long received;
    private long transferred;
    private long lastSampleMillis;

    void recordReceived() {
        received++;
    }

    long receivedCount() {
        return received;
    }

    void recordTransferred(int count) {
        transferred += count;
    }

    /**
     * Records the source queue's length at the given time. Messages that the source has just sent may still be in
     * flight, so the current total is attributed to the time of the previous sample.
     *
     * @return the time, in epoch milliseconds, up to which all queued messages have been transferred; 0 if unknown
     */
    long sample(long nowMillis, long backlog) {
        long total = received + backlog;
        while (!samples.isEmpty() && samples.getLast().total() > total) {
            // The total has decreased, so the source queue has overflowed and dropped messages.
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
