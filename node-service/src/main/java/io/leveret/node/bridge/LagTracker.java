package io.leveret.node.bridge;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How far a bridge is behind its source queue. It remembers how many messages had come by which time, and compares that
 * with how many have been moved. Lives for one run of a bridge. Pure.
 */
final class LagTracker {
    /** At one sample a second, this is a lag of more than two hours. A longer one is shown as growing from there. */
    private static final int MAX_SAMPLES = 10_000;

    private record Sample(long atMillis, long total) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long received;
    private long transferred;
    /** The time of the previous sample. */
    private long lastSampleMillis;

    /** The source has delivered a message. */
    void recordReceived() {
        received++;
    }

    /** How many messages the source has delivered. */
    long receivedCount() {
        return received;
    }

    /** The target has confirmed messages. */
    void recordTransferred(int count) {
        transferred += count;
    }

    /**
     * The source has told how many messages wait there. Messages that it has just sent may not be here yet, so what
     * counts for the previous sample is what is known now.
     *
     * @param nowMillis when the source was asked
     * @return what was in the queue until this time has been moved, in milliseconds since 1970; 0: that is not known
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

    /** The messages that are on their way. */
    long inFlightCount() {
        return received - transferred;
    }
}
