package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.LongRows;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps the publish numbers of one channel to message ids, for the publishes that may still be resent. Stored in rows
 * sorted by number, since numbers are nearly always added at the high end and removed at the low end. A merge adds a row
 * for each message of a backlog, which then takes about 4 bytes.
 */
final class DedupeChannel {
    private static final int NUMBER = 0;
    private static final int EPOCH = 1;
    private static final int INDEX = 2;
    private static final int COLUMNS = 3;

    private static final int MIN_COMPACTION_THRESHOLD = 16;

    final ChannelKey key;
    /** The highest publish number ever accepted from this channel, or 0 if none. */
    long highestNumber;
    /** Whether the channel is closed. Its entries are then kept only to detect duplicates in a pending merge. */
    boolean isClosed;

    private LongRows rows = new LongRows(COLUMNS);
    /** Entry count that triggers the next full scan in {@link #trim}. Doubled each time, for amortised O(1) cost. */
    private int compactionThreshold = MIN_COMPACTION_THRESHOLD;

    DedupeChannel(ChannelKey key) {
        this.key = key;
    }

    int count() {
        return rows.size();
    }

    /** Like {@link #put}, but faster for a new publish, whose entry is removed soon after its confirm. */
    void putUnconfirmed(long number, long epoch, long index) {
        int row = count();
        if (row == 0 || number(row - 1) < number) {
            rows.insertWithoutPaging(row);
            set(row, number, epoch, index);
        } else {
            put(number, epoch, index);
        }
    }

    /** Adds an entry, or replaces the id if the number is already present. */
    void put(long number, long epoch, long index) {
        int row = count() == 0 || number(count() - 1) < number ? -1 - count() : binarySearch(number);
        if (row < 0) {
            row = -1 - row;
            rows.insert(row);
        }
        set(row, number, epoch, index);
    }

    private void set(int row, long number, long epoch, long index) {
        rows.set(row, NUMBER, number);
        rows.set(row, EPOCH, epoch);
        rows.set(row, INDEX, index);
    }

    boolean contains(long number) {
        return binarySearch(number) >= 0;
    }

    /** Returns the message id that was assigned to the publish with this number, or null. */
    @Nullable
    MessageId get(long number) {
        int row = binarySearch(number);
        return row < 0 ? null : new MessageId(epoch(row), index(row));
    }

    void remove(long number) {
        int row = binarySearch(number);
        if (row >= 0) {
            rows.remove(row, row + 1);
        }
    }

    /** Removes the publish numbers below {@code floor}, except those accepted before {@code frozenEpoch}. */
    void trim(long floor, long frozenEpoch) {
        int first = 0;
        while (first < count() && number(first) < floor && epoch(first) >= frozenEpoch) {
            first++;
        }
        rows.remove(0, first);
        if (frozenEpoch > 0 && count() >= compactionThreshold) {
            compact(floor, frozenEpoch);
            compactionThreshold = Math.max(2 * count(), MIN_COMPACTION_THRESHOLD);
        }
    }

    private void compact(long floor, long frozenEpoch) {
        retainIf(number -> number >= floor, frozenEpoch);
    }

    /** Removes the publish numbers that fail the predicate, except those accepted before {@code frozenEpoch}. */
    void retainIf(LongPredicate shouldRetain, long frozenEpoch) {
        int retainedCount = 0;
        for (int row = 0; row < count(); row++) {
            if (shouldRetain.test(number(row)) || epoch(row) < frozenEpoch) {
                if (retainedCount < row) {
                    set(retainedCount, number(row), epoch(row), index(row));
                }
                retainedCount++;
            }
        }
        rows.remove(retainedCount, count());
    }

    void forEach(BiConsumer<Long, MessageId> visitor) {
        for (int row = 0; row < count(); row++) {
            visitor.accept(number(row), new MessageId(epoch(row), index(row)));
        }
    }

    DedupeChannel copy() {
        DedupeChannel other = new DedupeChannel(key);
        other.highestNumber = highestNumber;
        other.isClosed = isClosed;
        other.rows = rows.copy();
        return other;
    }

    void write(RecordWriter out) {
        out.putVarint(key.node());
        out.putVarint(key.boot());
        out.putVarint(key.channel());
        out.putVarint(highestNumber);
        out.putByte(isClosed ? 1 : 0);
        out.putVarint(count());
        for (int row = 0; row < count(); row++) {
            out.putVarint(number(row) - (row == 0 ? 0 : number(row - 1)));
            out.putVarint(epoch(row));
            out.putVarint(index(row));
        }
    }

    static DedupeChannel read(RecordReader in) {
        DedupeChannel channel = new DedupeChannel(new ChannelKey(in.getInt(), in.getVarint(), in.getVarint()));
        channel.highestNumber = in.getVarint();
        channel.isClosed = in.getFlag();
        int count = in.getCount();
        long number = 0;
        for (int offset = 0; offset < count; offset++) {
            long delta = in.getVarint();
            number += delta;
            if (number < 0 || delta < 0 || (offset > 0 && delta == 0)) {
                throw new CodecException("numbers of a channel are out of order");
            }
            channel.put(number, in.getVarint(), in.getVarint());
        }
        return channel;
    }

    /** Returns the index of the number, or {@code -1 - insertionPoint} if it is absent. */
    private int binarySearch(long number) {
        int low = 0;
        int high = count() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long middleNumber = number(middle);
            if (middleNumber == number) {
                return middle;
            }
            if (middleNumber < number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    private long number(int row) {
        return rows.get(row, NUMBER);
    }

    private long epoch(int row) {
        return rows.get(row, EPOCH);
    }

    private long index(int row) {
        return rows.get(row, INDEX);
    }
}
