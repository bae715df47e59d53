package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.Arrays;

/**
 * The index of the last applied event in each epoch. A replica applies an epoch's events without gaps, so this
 * identifies all events that it has seen. There is one entry per epoch that had events, in ascending order.
 */
public final class EpochEndIndexes {
    private long[] pairs = new long[4];
    private int count;

    EpochEndIndexes copy() {
        EpochEndIndexes other = new EpochEndIndexes();
        other.pairs = Arrays.copyOf(pairs, Math.max(4, 2 * count));
        other.count = count;
        return other;
    }

    /** Records an applied event. */
    void set(long epoch, long index) {
        if (count > 0 && pairs[2 * count - 2] == epoch) {
            pairs[2 * count - 1] = index;
            return;
        }
        if (count > 0 && pairs[2 * count - 2] > epoch) {
            throw new IllegalStateException("an event of epoch " + epoch + " after one of " + pairs[2 * count - 2]);
        }
        if (2 * count == pairs.length) {
            pairs = Arrays.copyOf(pairs, 2 * pairs.length);
        }
        pairs[2 * count] = epoch;
        pairs[2 * count + 1] = index;
        count++;
    }

    /** Returns the last event, or {@link MessageId#ZERO}. */
    MessageId last() {
        return count == 0 ? MessageId.ZERO : new MessageId(pairs[2 * count - 2], pairs[2 * count - 1]);
    }

    /** Returns the last index of an epoch, or 0. */
    long lastIndex(long epoch) {
        for (int i = count - 1; i >= 0; i--) {
            if (pairs[2 * i] == epoch) {
                return pairs[2 * i + 1];
            }
        }
        return 0;
    }

    /** Returns the ids of all applied events. */
    IdRangeSet ids() {
        IdRangeSet ids = new IdRangeSet();
        for (int i = 0; i < count; i++) {
            ids.addAll(IdRangeSet.range(pairs[2 * i], 1, pairs[2 * i + 1]));
        }
        return ids;
    }

    /** Returns whether the event has been applied. */
    boolean contains(MessageId id) {
        return id.index() <= lastIndex(id.epoch());
    }

    /** Discards everything after the given event. */
    void truncate(MessageId lastRetained) {
        while (count > 0 && pairs[2 * count - 2] > lastRetained.epoch()) {
            count--;
        }
        if (count > 0 && pairs[2 * count - 2] == lastRetained.epoch()) {
            pairs[2 * count - 1] = Math.min(pairs[2 * count - 1], lastRetained.index());
            if (pairs[2 * count - 1] == 0) {
                count--;
            }
        }
    }

    void write(RecordWriter out) {
        out.putVarint(count);
        for (int i = 0; i < 2 * count; i++) {
            out.putVarint(pairs[i]);
        }
    }

    static EpochEndIndexes read(RecordReader in) {
        EpochEndIndexes ends = new EpochEndIndexes();
        int count = in.getCount();
        for (int i = 0; i < count; i++) {
            long epoch = in.getVarint();
            long index = in.getVarint();
            if (epoch < 0 || index < 1 || (i > 0 && epoch <= ends.pairs[2 * i - 2])) {
                throw new CodecException("ends are out of order");
            }
            ends.set(epoch, index);
        }
        return ends;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EpochEndIndexes ends
                && count == ends.count
                && Arrays.equals(pairs, 0, 2 * count, ends.pairs, 0, 2 * count);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(last().epoch()) * 31 + Long.hashCode(last().index());
    }

    @Override
    public String toString() {
        return Arrays.toString(Arrays.copyOf(pairs, 2 * count));
    }
}
