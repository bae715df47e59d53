package io.leveret.node.broker.queue;

/** The counts in queue.declare-ok and basic.get-ok. Messages that wait for a retry are neither ready nor unacked. */
public record QueueCounts(long ready, long unacked, int consumers, long retrying) {
    public QueueCounts(long ready, long unacked, int consumers) {
        this(ready, unacked, consumers, 0);
    }

    /** Returns the number of messages that a purge would remove. */
    public long queued() {
        return ready + retrying;
    }

    public long messages() {
        return queued() + unacked;
    }
}
