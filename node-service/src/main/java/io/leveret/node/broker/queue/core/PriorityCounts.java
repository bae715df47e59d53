package io.leveret.node.broker.queue.core;

/** The number of messages of each priority. It takes no memory while all have priority 0, as in most queues. */
final class PriorityCounts {
    private static final int PRIORITIES = 256;

    /** The counts of the priorities above 0. */
    private long[] counts = {};

    private int top;

    void add(int priority) {
        if (priority > 0) {
            counts = counts.length == 0 ? new long[PRIORITIES] : counts;
            counts[priority]++;
            top = Math.max(top, priority);
        }
    }

    void remove(int priority) {
        if (priority > 0) {
            counts[priority]--;
            while (top > 0 && counts[top] == 0) {
                top--;
            }
        }
    }

    /** The highest priority with a message; 0 if there is none above 0. */
    int top() {
        return top;
    }
}
