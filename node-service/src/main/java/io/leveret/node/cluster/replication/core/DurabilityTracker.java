package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;

/**
 * Knows the last event that a replica has on disk. It counts records as they are appended, and the journal tells how
 * many of them are durable. Events that are not journalled (transient messages) count as durable with the event before
 * them. Bound: the records that the journal has not written yet.
 */
final class DurabilityTracker {
    private static final int START = 2;

    private long appended;
    private long durable;
    /** A ring of the records that are not durable: for each the last event before it. */
    private long[] epochs = new long[START];

    private long[] indexes = new long[START];

    /**
     * A record was appended to the journal.
     *
     * @param endEpoch the epoch of the last event before it, as {@code endIndex} its index
     */
    void appended(long endEpoch, long endIndex) {
        if (appended - durable == epochs.length) {
            grow();
        }
        int slot = (int) (appended & (epochs.length - 1));
        epochs[slot] = endEpoch;
        indexes[slot] = endIndex;
        appended++;
    }

    /** How many records went to the journal. */
    long count() {
        return appended;
    }

    long durableCount() {
        return durable;
    }

    /** The first {@code count} records are on disk. */
    void durable(long count) {
        if (count > appended) {
            throw new IllegalStateException(count + " records on disk of " + appended);
        }
        durable = Math.max(durable, count);
    }

    /** The last event on disk, with everything before it. @param end the last event that was applied */
    MessageId end(MessageId end) {
        if (durable == appended) {
            return end;
        }
        int slot = (int) (durable & (epochs.length - 1));
        return new MessageId(epochs[slot], indexes[slot]);
    }

    private void grow() {
        long[] moreEpochs = new long[2 * epochs.length];
        long[] moreIndexes = new long[2 * epochs.length];
        for (long at = durable; at < appended; at++) {
            moreEpochs[(int) (at & (moreEpochs.length - 1))] = epochs[(int) (at & (epochs.length - 1))];
            moreIndexes[(int) (at & (moreEpochs.length - 1))] = indexes[(int) (at & (epochs.length - 1))];
        }
        epochs = moreEpochs;
        indexes = moreIndexes;
    }
}
