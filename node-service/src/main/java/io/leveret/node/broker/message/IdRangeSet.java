package io.leveret.node.broker.message;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A set of message ids, stored as sorted, inclusive ranges. Ids are ordered by epoch, then index. A range may span
 * epochs, so all ids up to a given one always form a single range. Consecutive ids extend the last range, so the set of
 * all events ever seen needs only one range per epoch and gap. Epoch and index are never negative.
 *
 * <p>Only its owner may modify a set. A set that is part of an event, record or message must not be modified, because
 * it is read concurrently. Pass a {@link #copy()} if the original will change later.
 */
public final class IdRangeSet {
    /** Number of array elements per range: the epoch and index of its first id, then those of its last id. */
    static final int STRIDE = 4;

    /** Shared, because each replica has several sets that usually stay empty. */
    private static final long[] NO_RANGES = {};

    private long[] ranges;
    /** Offset of the first range. Queues mostly remove their lowest ranges, which only advances this offset. */
    private int head;

    private int count;

    public IdRangeSet() {
        this(0);
    }

    /** Creates an empty set with capacity for the given number of ranges. */
    IdRangeSet(int capacity) {
        ranges = capacity == 0 ? NO_RANGES : new long[capacity * STRIDE];
    }

    /** Wraps an array of sorted ranges without copying it. They must not overlap or be adjacent. */
    IdRangeSet(long[] ranges, int count) {
        this.ranges = ranges;
        this.count = count;
    }

    /** Returns the ids first..last (inclusive) of one epoch. */
    public static IdRangeSet range(long epoch, long first, long last) {
        if (first > last) {
            throw new IllegalArgumentException("a run that ends before it starts");
        }
        return new IdRangeSet(new long[] {epoch, first, epoch, last}, 1);
    }

    /** Returns the ids from..to (inclusive). The set is empty if {@code to} is less than {@code from}. */
    public static IdRangeSet range(MessageId from, MessageId to) {
        IdRangeSet set = new IdRangeSet();
        set.addRange(from.epoch(), from.index(), to.epoch(), to.index());
        return set;
    }

    /** Returns the set of the given ids, which may be in any order. */
    public static IdRangeSet of(MessageId... ids) {
        IdRangeSet set = new IdRangeSet();
        for (MessageId id : ids) {
            set.add(id.epoch(), id.index());
        }
        return set;
    }

    public IdRangeSet copy() {
        IdRangeSet copy = new IdRangeSet(count);
        System.arraycopy(ranges, head, copy.ranges, 0, count * STRIDE);
        copy.count = count;
        return copy;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public int rangeCount() {
        return count;
    }

    /** Returns the number of ids, or {@link Long#MAX_VALUE} if a range spans several epochs. */
    public long size() {
        long sum = 0;
        for (int offset = head; offset < offsetOf(count); offset += STRIDE) {
            if (ranges[offset] != ranges[offset + 2]) {
                return Long.MAX_VALUE;
            }
            sum += ranges[offset + 3] - ranges[offset + 1] + 1;
        }
        return sum;
    }

    public boolean contains(MessageId id) {
        return contains(id.epoch(), id.index());
    }

    public boolean contains(long epoch, long index) {
        int range = firstEndingAtOrAfter(epoch, index);
        return range < count && compare(ranges[offsetOf(range)], ranges[offsetOf(range) + 1], epoch, index) <= 0;
    }

    /** Whether the set contains all ids first..last of the epoch. */
    public boolean containsRange(long epoch, long first, long last) {
        int range = firstEndingAtOrAfter(epoch, last);
        return range < count && compare(ranges[offsetOf(range)], ranges[offsetOf(range) + 1], epoch, first) <= 0;
    }

    /**
     * Returns the epoch of a range, or throws {@link IllegalStateException} if it spans epochs. Only replication
     * creates such ranges, and it reads them with {@link #forEachRange}.
     */
    public long epoch(int range) {
        int offset = offsetOf(range);
        if (ranges[offset] != ranges[offset + 2]) {
            throw new IllegalStateException("a run crosses epochs");
        }
        return ranges[offset];
    }

    /** Returns the index of the first id in a range. */
    public long firstIndex(int range) {
        return ranges[offsetOf(range) + 1];
    }

    /** Returns the index of the last id in a range. */
    public long lastIndex(int range) {
        return ranges[offsetOf(range) + 3];
    }

    public void add(MessageId id) {
        add(id.epoch(), id.index());
    }

    public void add(long epoch, long index) {
        int last = offsetOf(count - 1);
        if (count > 0 && ranges[last + 2] == epoch && ranges[last + 3] + 1 == index) {
            ranges[last + 3] = index;
            return;
        }
        addRange(epoch, index, epoch, index);
    }

    public void remove(MessageId id) {
        removeRange(id.epoch(), id.index(), id.epoch(), id.index());
    }

    public void addAll(IdRangeSet other) {
        if (other.count <= 8) {
            for (int i = other.head; i < other.offsetOf(other.count); i += STRIDE) {
                addRange(other.ranges[i], other.ranges[i + 1], other.ranges[i + 2], other.ranges[i + 3]);
            }
            return;
        }
        IdRangeSet merged = new IdRangeSet(count + other.count);
        int left = 0;
        int right = 0;
        while (left < count || right < other.count) {
            boolean takeThis = right >= other.count || (left < count && compareStarts(left, other, right) <= 0);
            merged.append(takeThis ? ranges : other.ranges, takeThis ? offsetOf(left++) : other.offsetOf(right++));
        }
        ranges = merged.ranges;
        head = 0;
        count = merged.count;
    }

    public void removeAll(IdRangeSet other) {
        if (other.count <= 8) {
            for (int i = other.head; i < other.offsetOf(other.count); i += STRIDE) {
                removeRange(other.ranges[i], other.ranges[i + 1], other.ranges[i + 2], other.ranges[i + 3]);
            }
            return;
        }
        IdRangeSet remainder = intersection(other.complement());
        ranges = remainder.ranges;
        head = 0;
        count = remainder.count;
    }

    public IdRangeSet intersection(IdRangeSet other) {
        IdRangeSet result = new IdRangeSet(Math.min(count, other.count) + 1);
        int left = 0;
        int right = 0;
        while (left < count && right < other.count) {
            int thisOffset = offsetOf(left);
            int otherOffset = other.offsetOf(right);
            int laterStart = compareStarts(left, other, right) >= 0 ? 0 : 1;
            long fromEpoch = laterStart == 0 ? ranges[thisOffset] : other.ranges[otherOffset];
            long fromIndex = laterStart == 0 ? ranges[thisOffset + 1] : other.ranges[otherOffset + 1];
            boolean thisEndsFirst = compare(
                            ranges[thisOffset + 2],
                            ranges[thisOffset + 3],
                            other.ranges[otherOffset + 2],
                            other.ranges[otherOffset + 3])
                    <= 0;
            long toEpoch = thisEndsFirst ? ranges[thisOffset + 2] : other.ranges[otherOffset + 2];
            long toIndex = thisEndsFirst ? ranges[thisOffset + 3] : other.ranges[otherOffset + 3];
            if (compare(fromEpoch, fromIndex, toEpoch, toIndex) <= 0) {
                result.append(fromEpoch, fromIndex, toEpoch, toIndex);
            }
            if (thisEndsFirst) {
                left++;
            } else {
                right++;
            }
        }
        return result;
    }

    /** Returns a new set with the ids of this set in from..to (inclusive). */
    public IdRangeSet within(MessageId from, MessageId to) {
        return intersection(range(from, to));
    }

    /** Returns a new set with the ids of this set that are not in {@code other}. */
    public IdRangeSet minus(IdRangeSet other) {
        IdRangeSet remainder = copy();
        remainder.removeAll(other);
        return remainder;
    }

    /** Returns up to {@code length} ranges, starting at range number {@code first}. Used to send a set in parts. */
    public IdRangeSet slice(int first, int length) {
        int sliceLength = Math.max(0, Math.min(length, count - first));
        IdRangeSet slice = new IdRangeSet(sliceLength);
        System.arraycopy(ranges, offsetOf(first), slice.ranges, 0, sliceLength * STRIDE);
        slice.count = sliceLength;
        return slice;
    }

    /** Returns the lowest id greater than the given one, or null if there is none. */
    public @Nullable MessageId firstAfter(MessageId id) {
        boolean isLast = id.index() == Long.MAX_VALUE;
        long epoch = isLast ? id.epoch() + 1 : id.epoch();
        long index = isLast ? 0 : id.index() + 1;
        int range = firstEndingAtOrAfter(epoch, index);
        if (range == count) {
            return null;
        }
        int offset = offsetOf(range);
        return compare(ranges[offset], ranges[offset + 1], epoch, index) >= 0
                ? new MessageId(ranges[offset], ranges[offset + 1])
                : new MessageId(epoch, index);
    }

    public MessageId first() {
        return new MessageId(ranges[head], ranges[head + 1]);
    }

    public MessageId last() {
        int offset = offsetOf(count - 1);
        return new MessageId(ranges[offset + 2], ranges[offset + 3]);
    }

    public void forEachRange(RangeVisitor visitor) {
        for (int offset = head; offset < offsetOf(count); offset += STRIDE) {
            visitor.visit(ranges[offset], ranges[offset + 1], ranges[offset + 2], ranges[offset + 3]);
        }
    }

    /** Callback for one range. Both ends are inclusive. */
    @FunctionalInterface
    public interface RangeVisitor {
        void visit(long fromEpoch, long fromIndex, long toEpoch, long toIndex);
    }

    public void addRange(MessageId from, MessageId to) {
        addRange(from.epoch(), from.index(), to.epoch(), to.index());
    }

    private void addRange(long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        if (compare(fromEpoch, fromIndex, toEpoch, toIndex) > 0) {
            return;
        }
        // Find the first range that touches or overlaps the new one, and the first later range that does not.
        int low = fromIndex > 0
                ? firstEndingAtOrAfter(fromEpoch, fromIndex - 1)
                : fromEpoch > 0 ? firstEndingAtOrAfter(fromEpoch - 1, Long.MAX_VALUE) : 0;
        int high = low;
        long lowEpoch = fromEpoch;
        long lowIndex = fromIndex;
        long highEpoch = toEpoch;
        long highIndex = toIndex;
        while (high < count && isTouching(toEpoch, toIndex, ranges[offsetOf(high)], ranges[offsetOf(high) + 1])) {
            int offset = offsetOf(high);
            if (compare(ranges[offset], ranges[offset + 1], lowEpoch, lowIndex) < 0) {
                lowEpoch = ranges[offset];
                lowIndex = ranges[offset + 1];
            }
            if (compare(ranges[offset + 2], ranges[offset + 3], highEpoch, highIndex) > 0) {
                highEpoch = ranges[offset + 2];
                highIndex = ranges[offset + 3];
            }
            high++;
        }
        replace(low, high, 1);
        set(low, lowEpoch, lowIndex, highEpoch, highIndex);
    }

    public void removeRange(MessageId from, MessageId to) {
        removeRange(from.epoch(), from.index(), to.epoch(), to.index());
    }

    private void removeRange(long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        if (compare(fromEpoch, fromIndex, toEpoch, toIndex) > 0) {
            return;
        }
        int low = firstEndingAtOrAfter(fromEpoch, fromIndex);
        int high = low;
        while (high < count && compare(ranges[offsetOf(high)], ranges[offsetOf(high) + 1], toEpoch, toIndex) <= 0) {
            high++;
        }
        if (low == high) {
            return;
        }
        int firstOffset = offsetOf(low);
        int lastOffset = offsetOf(high - 1);
        long headEpoch = ranges[firstOffset];
        long headIndex = ranges[firstOffset + 1];
        long tailEpoch = ranges[lastOffset + 2];
        long tailIndex = ranges[lastOffset + 3];
        boolean hasHead = compare(headEpoch, headIndex, fromEpoch, fromIndex) < 0;
        boolean hasTail = compare(tailEpoch, tailIndex, toEpoch, toIndex) > 0;
        replace(low, high, (hasHead ? 1 : 0) + (hasTail ? 1 : 0));
        if (hasHead) {
            boolean atStart = fromIndex == 0;
            set(
                    low,
                    headEpoch,
                    headIndex,
                    atStart ? fromEpoch - 1 : fromEpoch,
                    atStart ? Long.MAX_VALUE : fromIndex - 1);
        }
        if (hasTail) {
            boolean atEnd = toIndex == Long.MAX_VALUE;
            set(hasHead ? low + 1 : low, atEnd ? toEpoch + 1 : toEpoch, atEnd ? 0 : toIndex + 1, tailEpoch, tailIndex);
        }
    }

    private IdRangeSet complement() {
        IdRangeSet gaps = new IdRangeSet(count + 1);
        long epoch = 0;
        long index = 0;
        boolean hasTrailingGap = true;
        for (int offset = head; offset < offsetOf(count); offset += STRIDE) {
            if (compare(epoch, index, ranges[offset], ranges[offset + 1]) < 0) {
                boolean isFirst = ranges[offset + 1] == 0;
                gaps.append(
                        epoch,
                        index,
                        isFirst ? ranges[offset] - 1 : ranges[offset],
                        isFirst ? Long.MAX_VALUE : ranges[offset + 1] - 1);
            }
            hasTrailingGap = ranges[offset + 2] < Long.MAX_VALUE || ranges[offset + 3] < Long.MAX_VALUE;
            boolean isLast = ranges[offset + 3] == Long.MAX_VALUE;
            epoch = isLast ? ranges[offset + 2] + 1 : ranges[offset + 2];
            index = isLast ? 0 : ranges[offset + 3] + 1;
        }
        if (hasTrailingGap) {
            gaps.append(epoch, index, Long.MAX_VALUE, Long.MAX_VALUE);
        }
        return gaps;
    }

    /** Appends a range, which must not start before the last range does. */
    private void append(long[] source, int offset) {
        append(source[offset], source[offset + 1], source[offset + 2], source[offset + 3]);
    }

    void append(long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        int last = offsetOf(count - 1);
        if (count > 0 && isTouching(ranges[last + 2], ranges[last + 3], fromEpoch, fromIndex)) {
            if (compare(toEpoch, toIndex, ranges[last + 2], ranges[last + 3]) > 0) {
                ranges[last + 2] = toEpoch;
                ranges[last + 3] = toIndex;
            }
            return;
        }
        replace(count, count, 1);
        set(count - 1, fromEpoch, fromIndex, toEpoch, toIndex);
    }

    /** Whether there is no gap between the end of one range and the start of the next. */
    static boolean isTouching(long toEpoch, long toIndex, long fromEpoch, long fromIndex) {
        if (compare(fromEpoch, fromIndex, toEpoch, toIndex) <= 0) {
            return true;
        }
        return fromEpoch == toEpoch
                ? fromIndex == toIndex + 1
                : toIndex == Long.MAX_VALUE && fromEpoch == toEpoch + 1 && fromIndex == 0;
    }

    private int offsetOf(int range) {
        return head + range * STRIDE;
    }

    /** Replaces the ranges low..high-1 with {@code slots} unset slots. Shifts the shorter side of the array. */
    private void replace(int low, int high, int slots) {
        int removedCount = high - low - slots;
        if (removedCount > 0 && low < count - high) {
            System.arraycopy(ranges, head, ranges, head + removedCount * STRIDE, low * STRIDE);
            head += removedCount * STRIDE;
            count -= removedCount;
            return;
        }
        int newCount = count - removedCount;
        if (offsetOf(newCount) > ranges.length) {
            long[] larger = new long[Math.max(newCount, count * 2) * STRIDE];
            System.arraycopy(ranges, head, larger, 0, count * STRIDE);
            ranges = larger;
            head = 0;
        }
        System.arraycopy(ranges, offsetOf(high), ranges, offsetOf(low + slots), (count - high) * STRIDE);
        count = newCount;
    }

    private void set(int range, long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        int offset = offsetOf(range);
        ranges[offset] = fromEpoch;
        ranges[offset + 1] = fromIndex;
        ranges[offset + 2] = toEpoch;
        ranges[offset + 3] = toIndex;
    }

    private int firstEndingAtOrAfter(long epoch, long index) {
        int low = 0;
        int high = count;
        if (count > 0 && compare(ranges[offsetOf(count - 1) + 2], ranges[offsetOf(count - 1) + 3], epoch, index) < 0) {
            return count;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(ranges[offsetOf(middle) + 2], ranges[offsetOf(middle) + 3], epoch, index) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int compareStarts(int range, IdRangeSet other, int otherRange) {
        int offset = offsetOf(range);
        int otherOffset = other.offsetOf(otherRange);
        return compare(ranges[offset], ranges[offset + 1], other.ranges[otherOffset], other.ranges[otherOffset + 1]);
    }

    private static int compare(long epoch, long index, long otherEpoch, long otherIndex) {
        return epoch != otherEpoch ? Long.compare(epoch, otherEpoch) : Long.compare(index, otherIndex);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof IdRangeSet set
                && count == set.count
                && Arrays.equals(ranges, head, offsetOf(count), set.ranges, set.head, set.offsetOf(set.count));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(Arrays.copyOfRange(ranges, head, offsetOf(count)));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("[");
        forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            text.append(text.length() > 1 ? " " : "")
                    .append(fromEpoch)
                    .append('/')
                    .append(fromIndex);
            if (fromEpoch != toEpoch) {
                text.append("..").append(toEpoch).append('/').append(toIndex);
            } else if (fromIndex != toIndex) {
                text.append("..").append(toIndex);
            }
        });
        return text.append(']').toString();
    }
}
