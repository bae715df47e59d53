package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;

/**
 * Tracks the last event that a replica has on disk. An event that is not journalled (a transient message) counts as
 * durable once the preceding event is. Holds one entry per record that is not on disk yet.
 */
final class DurabilityTracker {
    private static final int INITIAL_CAPACITY = 2;

    private long appendedCount;
    private long durableCount;
    /** Ring buffer that holds, for each record that is not durable yet, the id of the preceding event. */
    private long[] epochs = new long[INITIAL_CAPACITY];

    private long[] indexes = new long[INITIAL_CAPACITY];

    /** Called when a record is appended to the journal, with the id of the last event before it. */
    void onAppended(long endEpoch, long endIndex) {
        if (appendedCount - durableCount == epochs.length) {
            grow();
        }
        int slot = (int) (appendedCount & (epochs.length - 1));
        epochs[slot] = endEpoch;
        indexes[slot] = endIndex;
        appendedCount++;
    }

    long appendedCount() {
        return appendedCount;
    }

    long durableCount() {
        return durableCount;
    }

    /** Marks the first {@code count} records as on disk. */
    void markDurable(long count) {
        if (count > appendedCount) {
            throw new IllegalStateException(count + " records on disk of " + appendedCount);
        }
        durableCount = Math.max(durableCount, count);
    }

    /** Returns the last event up to which everything is on disk, given the last applied event. */
    MessageId durableEnd(MessageId lastApplied) {
        if (durableCount == appendedCount) {
            return lastApplied;
        }
        int slot = (int) (durableCount & (epochs.length - 1));
        return new MessageId(epochs[slot], indexes[slot]);
    }

    private void grow() {
        long[] newEpochs = new long[2 * epochs.length];
        long[] newIndexes = new long[2 * epochs.length];
        for (long i = durableCount; i < appendedCount; i++) {
            newEpochs[(int) (i & (newEpochs.length - 1))] = epochs[(int) (i & (epochs.length - 1))];
            newIndexes[(int) (i & (newEpochs.length - 1))] = indexes[(int) (i & (epochs.length - 1))];
        }
        epochs = newEpochs;
        indexes = newIndexes;
    }
}
