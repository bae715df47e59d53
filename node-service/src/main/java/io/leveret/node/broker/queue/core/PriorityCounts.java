package io.leveret.node.broker.queue.core;

/** Counts messages by priority. Allocates nothing while all have priority 0, as in most queues. */
final class PriorityCounts {
    private static final int PRIORITIES = 256;

    /** Message counts indexed by priority. Priority 0 is not counted. */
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

    /** Returns the highest priority that has a message, or 0 if there is none. */
    int highestPriority() {
        return highestPriority;
    }
}
