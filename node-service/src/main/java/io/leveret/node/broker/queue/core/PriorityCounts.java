package io.leveret.node.broker.queue.core;

/** The number of messages of each priority. It takes no memory while all have priority 0, as in most queues. */
final class PriorityCounts {
    private static final int PRIORITIES = 256;

    /** The counts of the priorities above 0. */
    private long[] counts = {};

    private int highestPriority;

    void add(int priority) {
        if (priority > 0) {
            counts = counts.length == 0 ? new long[PRIORITIES] : counts;
            counts[priority]++;
            highestPriority = Math.max(highestPriority, priority);
        }
    }

    void remove(int priority) {
        if (priority > 0) {
            counts[priority]--;
            while (highestPriority > 0 && counts[highestPriority] == 0) {
                highestPriority--;
            }
        }
    }

    /** The highest priority with a message; 0 if there is none above 0. */
    int highestPriority() {
        return highestPriority;
    }
}
