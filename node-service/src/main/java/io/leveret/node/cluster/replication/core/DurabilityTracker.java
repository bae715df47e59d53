package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;

/**
 * Knows the last event that a replica has on disk. It counts records as they are appended, and the journal tells how
 * many of them are durable. Events that are not journalled (transient messages) count as durable with the event before
 * them. Bound: the records that the journal has not written yet.
 */
final class DurabilityTracker {
    private static final int INITIAL_CAPACITY = 2;

    private long appendedCount;
    private long durableCount;
    /** A ring of the records that are not durable: for each the last event before it. */
    private long[] epochs = new long[INITIAL_CAPACITY];

    private long[] indexes = new long[INITIAL_CAPACITY];

    /**
     * A record was appended to the journal.
     *
     * @param endEpoch the epoch of the last event before it, as {@code endIndex} its index
     */
    void onAppended(long endEpoch, long endIndex) {
        if (appendedCount - durableCount == epochs.length) {
            grow();
        }
        int slot = (int) (appendedCount & (epochs.length - 1));
        epochs[slot] = endEpoch;
        indexes[slot] = endIndex;
        appendedCount++;
    }

    /** How many records went to the journal. */
    long appendedCount() {
        return appendedCount;
    }

    long durableCount() {
        return durableCount;
    }

    /** The first {@code count} records are on disk. */
    void markDurable(long count) {
        if (count > appendedCount) {
            throw new IllegalStateException(count + " records on disk of " + appendedCount);
        }
        durableCount = Math.max(durableCount, count);
    }

    /** The last event on disk, with everything before it. @param lastApplied the last event that was applied */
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
