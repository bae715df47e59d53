package io.leveret.node.bridge;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How far a bridge is behind its source queue. It remembers how many messages had come by which time, and compares that
 * with how many have been moved. Lives for one run of a bridge. Pure.
 */
final class LagTracker {
    /** At one sample a second, this is a lag of more than two hours. A longer one is shown as growing from there. */
    private static final int SAMPLES_MAX = 10_000;

    private record Sample(long atMillis, long end) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long taken;
    private long moved;
    /** The time of the previous sample. */
    private long askedMillis;

    /** The source has delivered a message. */
    void add() {
        taken++;
    }

    /** How many messages the source has delivered. */
    long taken() {
        return taken;
    }

    /** The target has confirmed messages. */
    void moved(int count) {
        moved += count;
    }

    /**
     * The source has told how many messages wait there. Messages that it has just sent may not be here yet, so what
     * counts for the previous sample is what is known now.
     *
     * @param nowMillis when the source was asked
     * @return what was in the queue until this time has been moved, in milliseconds since 1970; 0: that is not known
     */
    long sample(long nowMillis, long waiting) {
        long end = taken + waiting;
        while (!samples.isEmpty() && samples.getLast().end() > end) {
            // The queue was full, and has dropped messages.
            samples.removeLast();
        }
        if (askedMillis != 0 && samples.size() < SAMPLES_MAX) {
            samples.add(new Sample(askedMillis, end));
        }
        askedMillis = nowMillis;
        long until = 0;
        while (!samples.isEmpty() && samples.element().end() <= moved) {
            until = samples.remove().atMillis();
        }
        return until;
    }

    /** The messages that are on their way. */
    long underWay() {
        return taken - moved;
    }
}
