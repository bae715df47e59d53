package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps the publish numbers of one channel to message ids, for the publishes that may still be resent. Stored in ring
 * buffers sorted by number, since numbers are nearly always added at the high end and removed at the low end.
 */
final class DedupeChannel {
    /** Small, because a wide fanout has one table per channel and queue, usually with a single entry. */
    private static final int INITIAL_CAPACITY = 1;

    private static final int MIN_COMPACTION_THRESHOLD = 16;

    final ChannelKey key;
    /** The highest publish number ever accepted from this channel, or 0 if none. */
    long highestNumber;
    /** Whether the channel is closed. Its entries are then kept only to detect duplicates in a pending merge. */
    boolean isClosed;

    private long[] numbers = new long[INITIAL_CAPACITY];
    private long[] epochs = new long[INITIAL_CAPACITY];
    private long[] indexes = new long[INITIAL_CAPACITY];
    private int head;
    private int count;
    /** Entry count that triggers the next full scan in {@link #trim}. Doubled each time, for amortised O(1) cost. */
    private int compactionThreshold = MIN_COMPACTION_THRESHOLD;

    DedupeChannel(ChannelKey key) {
        this.key = key;
    }

    int count() {
        return count;
    }

    /** Adds an entry, or replaces the id if the number is already present. */
    void put(long number, long epoch, long index) {
        int offset = count;
        if (count > 0 && numbers[slot(count - 1)] >= number) {
            int existing = binarySearch(number);
            if (existing >= 0) {
                epochs[slot(existing)] = epoch;
                indexes[slot(existing)] = index;
                return;
            }
            offset = -1 - existing;
        }
        if (count == numbers.length) {
            grow();
        }
        for (int to = count; to > offset; to--) {
            move(slot(to - 1), slot(to));
        }
        int slot = slot(offset);
        numbers[slot] = number;
        epochs[slot] = epoch;
        indexes[slot] = index;
        count++;
    }

    boolean contains(long number) {
        return binarySearch(number) >= 0;
    }

    /** Returns the message id that was assigned to the publish with this number, or null. */
    @Nullable
    MessageId get(long number) {
        int offset = binarySearch(number);
        return offset < 0 ? null : new MessageId(epochs[slot(offset)], indexes[slot(offset)]);
    }

    void remove(long number) {
        int offset = binarySearch(number);
        if (offset < 0) {
            return;
        }
        for (int from = offset + 1; from < count; from++) {
            move(slot(from), slot(from - 1));
        }
        count--;
    }

    /** Removes the publish numbers below {@code floor}, except those accepted before {@code frozenEpoch}. */
    void trim(long floor, long frozenEpoch) {
        while (count > 0 && numbers[head] < floor && epochs[head] >= frozenEpoch) {
            head = (head + 1) & (numbers.length - 1);
            count--;
        }
        if (frozenEpoch > 0 && count >= compactionThreshold) {
            compact(floor, frozenEpoch);
            compactionThreshold = Math.max(2 * count, MIN_COMPACTION_THRESHOLD);
        }
    }

    private void compact(long floor, long frozenEpoch) {
        retainIf(number -> number >= floor, frozenEpoch);
    }

    /** Removes the publish numbers that fail the predicate, except those accepted before {@code frozenEpoch}. */
    void retainIf(LongPredicate shouldRetain, long frozenEpoch) {
        int retainedCount = 0;
        for (int offset = 0; offset < count; offset++) {
            int from = slot(offset);
            if (shouldRetain.test(numbers[from]) || epochs[from] < frozenEpoch) {
                move(from, slot(retainedCount++));
            }
        }
        count = retainedCount;
    }

    void forEach(BiConsumer<Long, MessageId> visitor) {
        for (int offset = 0; offset < count; offset++) {
            visitor.accept(numbers[slot(offset)], new MessageId(epochs[slot(offset)], indexes[slot(offset)]));
        }
    }

    DedupeChannel copy() {
        DedupeChannel other = new DedupeChannel(key);
        other.highestNumber = highestNumber;
        other.isClosed = isClosed;
        for (int offset = 0; offset < count; offset++) {
            other.put(numbers[slot(offset)], epochs[slot(offset)], indexes[slot(offset)]);
        }
        return other;
    }

    void write(RecordWriter out) {
        out.putVarint(key.node());
        out.putVarint(key.boot());
        out.putVarint(key.channel());
        out.putVarint(highestNumber);
        out.putByte(isClosed ? 1 : 0);
        out.putVarint(count);
        long previousNumber = 0;
        for (int offset = 0; offset < count; offset++) {
            int slot = slot(offset);
            out.putVarint(numbers[slot] - previousNumber);
            out.putVarint(epochs[slot]);
            out.putVarint(indexes[slot]);
            previousNumber = numbers[slot];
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
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long middleNumber = numbers[slot(middle)];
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

    private int slot(int offset) {
        return (head + offset) & (numbers.length - 1);
    }

    private void move(int from, int to) {
        numbers[to] = numbers[from];
        epochs[to] = epochs[from];
        indexes[to] = indexes[from];
    }

    private void grow() {
        numbers = growRing(numbers);
        epochs = growRing(epochs);
        indexes = growRing(indexes);
        head = 0;
    }

    private long[] growRing(long[] ring) {
        long[] larger = new long[2 * ring.length];
        int headLength = ring.length - head;
        System.arraycopy(ring, head, larger, 0, headLength);
        System.arraycopy(ring, 0, larger, headLength, head);
        return larger;
    }
}
