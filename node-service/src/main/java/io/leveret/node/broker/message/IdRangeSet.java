package io.leveret.node.broker.message;

import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A set of message ids, stored as sorted, inclusive ranges. Ids are ordered by epoch, then index. A range may span
 * epochs, so all ids up to a given one always form a single range. Consecutive ids extend the last range, so the set of
 * all events ever seen needs only one range per epoch and gap. Epoch and index are never negative.
 *
 * <p>The ids of a backlog may need a range for each message, because other events lie between the publishes. Such a set
 * takes about 5 bytes per range.
 *
 * <p>Only its owner may modify a set. A set that is part of an event, record or message must not be modified, because
 * it is read concurrently. Pass a {@link #copy()} if the original will change later.
 */
public final class IdRangeSet {
    /** Number of values per range: the epoch and index of its first id, then those of its last id. */
    static final int STRIDE = 4;

    private static final int FROM_EPOCH = 0;
    private static final int FROM_INDEX = 1;
    private static final int TO_EPOCH = 2;
    private static final int TO_INDEX = 3;

    private LongRows ranges;

    public IdRangeSet() {
        this(new LongRows(STRIDE));
    }

    /** Wraps sorted ranges, which must not overlap or be adjacent. */
    IdRangeSet(LongRows ranges) {
        this.ranges = ranges;
    }

    /** Returns the ids first..last (inclusive) of one epoch. */
    public static IdRangeSet range(long epoch, long first, long last) {
        if (first > last) {
            throw new IllegalArgumentException("a run that ends before it starts");
        }
        return new IdRangeSet(new LongRows(STRIDE, new long[] {epoch, first, epoch, last}));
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
        return new IdRangeSet(ranges.copy());
    }

    public boolean isEmpty() {
        return rangeCount() == 0;
    }

    public int rangeCount() {
        return ranges.size();
    }

    /** Returns the number of ids, or {@link Long#MAX_VALUE} if a range spans several epochs. */
    public long size() {
        return ranges.sum(FROM_EPOCH) != ranges.sum(TO_EPOCH)
                ? Long.MAX_VALUE
                : ranges.sum(TO_INDEX) - ranges.sum(FROM_INDEX) + rangeCount();
    }

    public boolean contains(MessageId id) {
        return contains(id.epoch(), id.index());
    }

    public boolean contains(long epoch, long index) {
        return containsRange(epoch, index, index);
    }

    /** Whether the set contains all ids first..last of the epoch. */
    public boolean containsRange(long epoch, long first, long last) {
        int range = firstEndingAtOrAfter(epoch, last);
        return range < rangeCount() && compareStart(range, epoch, first) <= 0;
    }

    /**
     * Returns the epoch of a range, or throws {@link IllegalStateException} if it spans epochs. Only replication
     * creates such ranges, and it reads them with {@link #forEachRange}.
     */
    public long epoch(int range) {
        if (firstEpoch(range) != lastEpoch(range)) {
            throw new IllegalStateException("a run crosses epochs");
        }
        return firstEpoch(range);
    }

    private long firstEpoch(int range) {
        return ranges.get(range, FROM_EPOCH);
    }

    private long lastEpoch(int range) {
        return ranges.get(range, TO_EPOCH);
    }

    /** Returns the index of the first id in a range. */
    public long firstIndex(int range) {
        return ranges.get(range, FROM_INDEX);
    }

    /** Returns the index of the last id in a range. */
    public long lastIndex(int range) {
        return ranges.get(range, TO_INDEX);
    }

    public void add(MessageId id) {
        add(id.epoch(), id.index());
    }

    public void add(long epoch, long index) {
        int last = rangeCount() - 1;
        if (last >= 0 && lastEpoch(last) == epoch && lastIndex(last) + 1 == index) {
            ranges.set(last, TO_INDEX, index);
            return;
        }
        addRange(epoch, index, epoch, index);
    }

    public void remove(MessageId id) {
        removeRange(id.epoch(), id.index(), id.epoch(), id.index());
    }

    public void addAll(IdRangeSet other) {
        if (isMuchLongerThan(other) || isEmpty() || other.first().compareTo(last()) > 0) {
            other.forEachRange(this::addRange);
            return;
        }
        IdRangeSet merged = new IdRangeSet();
        int left = 0;
        int right = 0;
        while (left < rangeCount() || right < other.rangeCount()) {
            if (right == other.rangeCount() || (left < rangeCount() && compareStarts(left, other, right) <= 0)) {
                merged.append(this, left++);
            } else {
                merged.append(other, right++);
            }
        }
        ranges = merged.ranges;
    }

    public void removeAll(IdRangeSet other) {
        if (isMuchLongerThan(other)) {
            other.forEachRange(this::removeRange);
        } else if (!isEmpty()) {
            ranges = intersection(other.within(first(), last()).complement()).ranges;
        }
    }

    /** Whether changing this set for each range of the other is faster than merging the two. */
    private boolean isMuchLongerThan(IdRangeSet other) {
        return other.rangeCount() <= (ranges.isPaged() ? rangeCount() / 32 : 8);
    }

    public IdRangeSet intersection(IdRangeSet other) {
        IdRangeSet result = new IdRangeSet();
        if (isEmpty() || other.isEmpty()) {
            return result;
        }
        int left = firstEndingAtOrAfter(other.firstEpoch(0), other.firstIndex(0));
        int right = other.firstEndingAtOrAfter(firstEpoch(0), firstIndex(0));
        while (left < rangeCount() && right < other.rangeCount()) {
            boolean thisStartsLast = compareStarts(left, other, right) >= 0;
            long fromEpoch = thisStartsLast ? firstEpoch(left) : other.firstEpoch(right);
            long fromIndex = thisStartsLast ? firstIndex(left) : other.firstIndex(right);
            boolean thisEndsFirst = compareEnd(left, other.lastEpoch(right), other.lastIndex(right)) <= 0;
            long toEpoch = thisEndsFirst ? lastEpoch(left) : other.lastEpoch(right);
            long toIndex = thisEndsFirst ? lastIndex(left) : other.lastIndex(right);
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
        IdRangeSet slice = new IdRangeSet();
        for (int range = first; range < rangeCount() && slice.rangeCount() < length; range++) {
            slice.append(this, range);
        }
        return slice;
    }

    /** Returns the lowest id greater than the given one, or null if there is none. */
    public @Nullable MessageId firstAfter(MessageId id) {
        boolean isLast = id.index() == Long.MAX_VALUE;
        long epoch = isLast ? id.epoch() + 1 : id.epoch();
        long index = isLast ? 0 : id.index() + 1;
        int range = firstEndingAtOrAfter(epoch, index);
        if (range == rangeCount()) {
            return null;
        }
        return compareStart(range, epoch, index) >= 0
                ? new MessageId(firstEpoch(range), firstIndex(range))
                : new MessageId(epoch, index);
    }

    public MessageId first() {
        return new MessageId(firstEpoch(0), firstIndex(0));
    }

    public MessageId last() {
        return new MessageId(lastEpoch(rangeCount() - 1), lastIndex(rangeCount() - 1));
    }

    public void forEachRange(RangeVisitor visitor) {
        for (int range = 0; range < rangeCount(); range++) {
            visitor.visit(firstEpoch(range), firstIndex(range), lastEpoch(range), lastIndex(range));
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
        while (high < rangeCount() && isTouching(toEpoch, toIndex, firstEpoch(high), firstIndex(high))) {
            if (compareStart(high, lowEpoch, lowIndex) < 0) {
                lowEpoch = firstEpoch(high);
                lowIndex = firstIndex(high);
            }
            if (compareEnd(high, highEpoch, highIndex) > 0) {
                highEpoch = lastEpoch(high);
                highIndex = lastIndex(high);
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
        while (high < rangeCount() && compareStart(high, toEpoch, toIndex) <= 0) {
            high++;
        }
        if (low == high) {
            return;
        }
        long headEpoch = firstEpoch(low);
        long headIndex = firstIndex(low);
        long tailEpoch = lastEpoch(high - 1);
        long tailIndex = lastIndex(high - 1);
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
        IdRangeSet gaps = new IdRangeSet();
        long epoch = 0;
        long index = 0;
        boolean hasTrailingGap = true;
        for (int range = 0; range < rangeCount(); range++) {
            if (compareStart(range, epoch, index) > 0) {
                boolean isFirst = firstIndex(range) == 0;
                gaps.append(
                        epoch,
                        index,
                        isFirst ? firstEpoch(range) - 1 : firstEpoch(range),
                        isFirst ? Long.MAX_VALUE : firstIndex(range) - 1);
            }
            boolean isLast = lastIndex(range) == Long.MAX_VALUE;
            hasTrailingGap = !isLast || lastEpoch(range) < Long.MAX_VALUE;
            epoch = isLast ? lastEpoch(range) + 1 : lastEpoch(range);
            index = isLast ? 0 : lastIndex(range) + 1;
        }
        if (hasTrailingGap) {
            gaps.append(epoch, index, Long.MAX_VALUE, Long.MAX_VALUE);
        }
        return gaps;
    }

    private void append(IdRangeSet source, int range) {
        append(source.firstEpoch(range), source.firstIndex(range), source.lastEpoch(range), source.lastIndex(range));
    }

    /** Appends a range, which must not start before the last range does. */
    void append(long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        int last = rangeCount() - 1;
        if (last < 0 || !isTouching(lastEpoch(last), lastIndex(last), fromEpoch, fromIndex)) {
            ranges.insert(last + 1);
            set(last + 1, fromEpoch, fromIndex, toEpoch, toIndex);
        } else if (compareEnd(last, toEpoch, toIndex) < 0) {
            ranges.set(last, TO_EPOCH, toEpoch);
            ranges.set(last, TO_INDEX, toIndex);
        }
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

    /** Replaces the ranges low..high-1 with {@code slots} unset ones, which may be one more. */
    private void replace(int low, int high, int slots) {
        if (slots > high - low) {
            ranges.insert(high);
        } else if (slots < high - low) {
            ranges.remove(low + slots, high);
        }
    }

    private void set(int range, long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        ranges.set(range, FROM_EPOCH, fromEpoch);
        ranges.set(range, FROM_INDEX, fromIndex);
        ranges.set(range, TO_EPOCH, toEpoch);
        ranges.set(range, TO_INDEX, toIndex);
    }

    /** Fastest at the two ends, where a queue changes. */
    private int firstEndingAtOrAfter(long epoch, long index) {
        if (isEmpty() || compareEnd(rangeCount() - 1, epoch, index) < 0) {
            return rangeCount();
        }
        int low = 0;
        int high = 1;
        while (high < rangeCount() && compareEnd(high, epoch, index) < 0) {
            low = high + 1;
            high = (int) Math.min(16L * high, rangeCount());
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compareEnd(middle, epoch, index) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int compareStarts(int range, IdRangeSet other, int otherRange) {
        return compareStart(range, other.firstEpoch(otherRange), other.firstIndex(otherRange));
    }

    private int compareStart(int range, long epoch, long index) {
        return compare(firstEpoch(range), firstIndex(range), epoch, index);
    }

    private int compareEnd(int range, long epoch, long index) {
        return compare(lastEpoch(range), lastIndex(range), epoch, index);
    }

    private static int compare(long epoch, long index, long otherEpoch, long otherIndex) {
        return epoch != otherEpoch ? Long.compare(epoch, otherEpoch) : Long.compare(index, otherIndex);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof IdRangeSet set
                && rangeCount() == set.rangeCount()
                && IntStream.range(0, rangeCount())
                        .allMatch(range -> compareStarts(range, set, range) == 0
                                && compareEnd(range, set.lastEpoch(range), set.lastIndex(range)) == 0);
    }

    @Override
    public int hashCode() {
        return isEmpty() ? 0 : Objects.hash(rangeCount(), first(), last());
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
