package io.leveret.node.broker.message;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A set of ids as sorted runs, each closed at both ends. Ids are ordered by epoch, then index, and a run may cross
 * epochs: "everything up to here" is one run, whatever epochs there were. Ids that come in order extend the last run,
 * so the set of all events ever seen costs one run for each epoch and hole, not one entry for each id. Epoch and index
 * are never negative.
 *
 * <p>Only its owner may change a set. Nobody may change a set that is in an event, a record or a message, because
 * others read it at the same time. Put a {@link #copy()} there if the set will change later.
 */
public final class IdRangeSet {
    /** The length of a run in the array: epoch and index of its first id, epoch and index of its last. */
    static final int STRIDE = 4;

    private long[] runs;
    /**
     * The position of the first run. In a queue, runs are mostly removed at the low end. Then only this position
     * changes.
     */
    private int head;

    private int count;

    public IdRangeSet() {
        this(2);
    }

    /** Creates an empty set with room for this number of runs. */
    IdRangeSet(int capacity) {
        runs = new long[Math.max(1, capacity) * STRIDE];
    }

    /** Uses an array of sorted runs, which must neither overlap nor touch. The array is not copied. */
    IdRangeSet(long[] runs, int count) {
        this.runs = runs;
        this.count = count;
    }

    /** The ids first..last (inclusive) of one epoch. */
    public static IdRangeSet range(long epoch, long first, long last) {
        if (first > last) {
            throw new IllegalArgumentException("a run that ends before it starts");
        }
        return new IdRangeSet(new long[] {epoch, first, epoch, last}, 1);
    }

    /** The ids from..to, both included. Empty if to is lower than from. */
    public static IdRangeSet range(MessageId from, MessageId to) {
        IdRangeSet set = new IdRangeSet();
        set.addRange(from.epoch(), from.index(), to.epoch(), to.index());
        return set;
    }

    /** The set of these ids, in any order. */
    public static IdRangeSet of(MessageId... ids) {
        IdRangeSet set = new IdRangeSet();
        for (MessageId id : ids) {
            set.add(id.epoch(), id.index());
        }
        return set;
    }

    public IdRangeSet copy() {
        IdRangeSet other = new IdRangeSet(count);
        System.arraycopy(runs, head, other.runs, 0, count * STRIDE);
        other.count = count;
        return other;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public int runCount() {
        return count;
    }

    /** The number of ids. It is {@link Long#MAX_VALUE} if a run spans several epochs. */
    public long size() {
        long sum = 0;
        for (int at = head; at < at(count); at += STRIDE) {
            if (runs[at] != runs[at + 2]) {
                return Long.MAX_VALUE;
            }
            sum += runs[at + 3] - runs[at + 1] + 1;
        }
        return sum;
    }

    public boolean contains(MessageId id) {
        return contains(id.epoch(), id.index());
    }

    public boolean contains(long epoch, long index) {
        int run = firstEndingAtOrAfter(epoch, index);
        return run < count && compare(runs[at(run)], runs[at(run) + 1], epoch, index) <= 0;
    }

    /** Whether the set contains all ids first..last of the epoch. */
    public boolean containsRange(long epoch, long first, long last) {
        int run = firstEndingAtOrAfter(epoch, last);
        return run < count && compare(runs[at(run)], runs[at(run) + 1], epoch, first) <= 0;
    }

    /**
     * The epoch of a run that lies in one epoch. Sets that the broker makes have only such runs. Replication also makes
     * sets whose runs cross epochs, and reads them with {@link #forEachRun}.
     *
     * @throws IllegalStateException when the run crosses epochs
     */
    public long epoch(int run) {
        int at = at(run);
        if (runs[at] != runs[at + 2]) {
            throw new IllegalStateException("a run crosses epochs");
        }
        return runs[at];
    }

    /** The index of the first id of a run. */
    public long firstIndex(int run) {
        return runs[at(run) + 1];
    }

    /** The index of the last id of a run. */
    public long lastIndex(int run) {
        return runs[at(run) + 3];
    }

    public void add(MessageId id) {
        add(id.epoch(), id.index());
    }

    public void add(long epoch, long index) {
        int last = at(count - 1);
        if (count > 0 && runs[last + 2] == epoch && runs[last + 3] + 1 == index) {
            runs[last + 3] = index;
            return;
        }
        addRange(epoch, index, epoch, index);
    }

    public void remove(MessageId id) {
        removeRange(id.epoch(), id.index(), id.epoch(), id.index());
    }

    public void addAll(IdRangeSet other) {
        if (other.count <= 8) {
            for (int at = other.head; at < other.at(other.count); at += STRIDE) {
                addRange(other.runs[at], other.runs[at + 1], other.runs[at + 2], other.runs[at + 3]);
            }
            return;
        }
        IdRangeSet merged = new IdRangeSet(count + other.count);
        int mine = 0;
        int its = 0;
        while (mine < count || its < other.count) {
            boolean isMine = its >= other.count || (mine < count && compareFrom(mine, other, its) <= 0);
            merged.append(isMine ? runs : other.runs, isMine ? at(mine++) : other.at(its++));
        }
        runs = merged.runs;
        head = 0;
        count = merged.count;
    }

    public void removeAll(IdRangeSet other) {
        if (other.count <= 8) {
            for (int at = other.head; at < other.at(other.count); at += STRIDE) {
                removeRange(other.runs[at], other.runs[at + 1], other.runs[at + 2], other.runs[at + 3]);
            }
            return;
        }
        IdRangeSet rest = intersection(other.complement());
        runs = rest.runs;
        head = 0;
        count = rest.count;
    }

    /** The ids that are in both sets, as a new set. */
    public IdRangeSet intersection(IdRangeSet other) {
        IdRangeSet both = new IdRangeSet(Math.min(count, other.count) + 1);
        int mine = 0;
        int its = 0;
        while (mine < count && its < other.count) {
            int a = at(mine);
            int b = other.at(its);
            int from = compareFrom(mine, other, its) >= 0 ? 0 : 1;
            long fromEpoch = from == 0 ? runs[a] : other.runs[b];
            long fromIndex = from == 0 ? runs[a + 1] : other.runs[b + 1];
            boolean isMineFirstToEnd = compare(runs[a + 2], runs[a + 3], other.runs[b + 2], other.runs[b + 3]) <= 0;
            long toEpoch = isMineFirstToEnd ? runs[a + 2] : other.runs[b + 2];
            long toIndex = isMineFirstToEnd ? runs[a + 3] : other.runs[b + 3];
            if (compare(fromEpoch, fromIndex, toEpoch, toIndex) <= 0) {
                both.append(fromEpoch, fromIndex, toEpoch, toIndex);
            }
            if (isMineFirstToEnd) {
                mine++;
            } else {
                its++;
            }
        }
        return both;
    }

    /** The part of the set in from..to, as a new set. */
    public IdRangeSet within(MessageId from, MessageId to) {
        return intersection(range(from, to));
    }

    /** The ids of this set that are not in the other, as a new set. */
    public IdRangeSet minus(IdRangeSet other) {
        IdRangeSet rest = copy();
        rest.removeAll(other);
        return rest;
    }

    /** The runs first..first+length-1 as a new set. It is used to split a set that is too large for one message. */
    public IdRangeSet part(int first, int length) {
        int taken = Math.max(0, Math.min(length, count - first));
        IdRangeSet part = new IdRangeSet(taken);
        System.arraycopy(runs, at(first), part.runs, 0, taken * STRIDE);
        part.count = taken;
        return part;
    }

    /** The lowest id above this one, or null. */
    public @Nullable MessageId firstAfter(MessageId id) {
        boolean isLast = id.index() == Long.MAX_VALUE;
        long epoch = isLast ? id.epoch() + 1 : id.epoch();
        long index = isLast ? 0 : id.index() + 1;
        int run = firstEndingAtOrAfter(epoch, index);
        if (run == count) {
            return null;
        }
        int at = at(run);
        return compare(runs[at], runs[at + 1], epoch, index) >= 0
                ? new MessageId(runs[at], runs[at + 1])
                : new MessageId(epoch, index);
    }

    public MessageId first() {
        return new MessageId(runs[head], runs[head + 1]);
    }

    public MessageId last() {
        int at = at(count - 1);
        return new MessageId(runs[at + 2], runs[at + 3]);
    }

    /** Visits all runs in order. */
    public void forEachRun(RangeVisitor visitor) {
        for (int at = head; at < at(count); at += STRIDE) {
            visitor.run(runs[at], runs[at + 1], runs[at + 2], runs[at + 3]);
        }
    }

    /** Visits one run. Both ends belong to it. */
    @FunctionalInterface
    public interface RangeVisitor {
        void run(long fromEpoch, long fromIndex, long toEpoch, long toIndex);
    }

    public void addRange(MessageId from, MessageId to) {
        addRange(from.epoch(), from.index(), to.epoch(), to.index());
    }

    private void addRange(long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        if (compare(fromEpoch, fromIndex, toEpoch, toIndex) > 0) {
            return;
        }
        // Finds the first run that touches or overlaps the new one, and the first run after it that does not.
        int low = fromIndex > 0
                ? firstEndingAtOrAfter(fromEpoch, fromIndex - 1)
                : fromEpoch > 0 ? firstEndingAtOrAfter(fromEpoch - 1, Long.MAX_VALUE) : 0;
        int high = low;
        long lowEpoch = fromEpoch;
        long lowIndex = fromIndex;
        long highEpoch = toEpoch;
        long highIndex = toIndex;
        while (high < count && isTouching(toEpoch, toIndex, runs[at(high)], runs[at(high) + 1])) {
            int at = at(high);
            if (compare(runs[at], runs[at + 1], lowEpoch, lowIndex) < 0) {
                lowEpoch = runs[at];
                lowIndex = runs[at + 1];
            }
            if (compare(runs[at + 2], runs[at + 3], highEpoch, highIndex) > 0) {
                highEpoch = runs[at + 2];
                highIndex = runs[at + 3];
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
        while (high < count && compare(runs[at(high)], runs[at(high) + 1], toEpoch, toIndex) <= 0) {
            high++;
        }
        if (low == high) {
            return;
        }
        int a = at(low);
        int b = at(high - 1);
        long headEpoch = runs[a];
        long headIndex = runs[a + 1];
        long tailEpoch = runs[b + 2];
        long tailIndex = runs[b + 3];
        boolean hasHead = compare(headEpoch, headIndex, fromEpoch, fromIndex) < 0;
        boolean hasTail = compare(tailEpoch, tailIndex, toEpoch, toIndex) > 0;
        replace(low, high, (hasHead ? 1 : 0) + (hasTail ? 1 : 0));
        if (hasHead) {
            boolean isFirstOfEpoch = fromIndex == 0;
            set(
                    low,
                    headEpoch,
                    headIndex,
                    isFirstOfEpoch ? fromEpoch - 1 : fromEpoch,
                    isFirstOfEpoch ? Long.MAX_VALUE : fromIndex - 1);
        }
        if (hasTail) {
            boolean isLastOfEpoch = toIndex == Long.MAX_VALUE;
            set(
                    hasHead ? low + 1 : low,
                    isLastOfEpoch ? toEpoch + 1 : toEpoch,
                    isLastOfEpoch ? 0 : toIndex + 1,
                    tailEpoch,
                    tailIndex);
        }
    }

    private IdRangeSet complement() {
        IdRangeSet all = new IdRangeSet(count + 1);
        long epoch = 0;
        long index = 0;
        boolean isOpen = true;
        for (int at = head; at < at(count); at += STRIDE) {
            if (compare(epoch, index, runs[at], runs[at + 1]) < 0) {
                boolean isFirst = runs[at + 1] == 0;
                all.append(
                        epoch, index, isFirst ? runs[at] - 1 : runs[at], isFirst ? Long.MAX_VALUE : runs[at + 1] - 1);
            }
            isOpen = runs[at + 2] < Long.MAX_VALUE || runs[at + 3] < Long.MAX_VALUE;
            boolean isLast = runs[at + 3] == Long.MAX_VALUE;
            epoch = isLast ? runs[at + 2] + 1 : runs[at + 2];
            index = isLast ? 0 : runs[at + 3] + 1;
        }
        if (isOpen) {
            all.append(epoch, index, Long.MAX_VALUE, Long.MAX_VALUE);
        }
        return all;
    }

    /** Adds a run that starts at or after the start of the last one. */
    private void append(long[] from, int at) {
        append(from[at], from[at + 1], from[at + 2], from[at + 3]);
    }

    void append(long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        int last = at(count - 1);
        if (count > 0 && isTouching(runs[last + 2], runs[last + 3], fromEpoch, fromIndex)) {
            if (compare(toEpoch, toIndex, runs[last + 2], runs[last + 3]) > 0) {
                runs[last + 2] = toEpoch;
                runs[last + 3] = toIndex;
            }
            return;
        }
        replace(count, count, 1);
        set(count - 1, fromEpoch, fromIndex, toEpoch, toIndex);
    }

    /** Whether no id lies between the end of one run and the start of the next. */
    static boolean isTouching(long toEpoch, long toIndex, long fromEpoch, long fromIndex) {
        if (compare(fromEpoch, fromIndex, toEpoch, toIndex) <= 0) {
            return true;
        }
        return fromEpoch == toEpoch
                ? fromIndex == toIndex + 1
                : toIndex == Long.MAX_VALUE && fromEpoch == toEpoch + 1 && fromIndex == 0;
    }

    private int at(int run) {
        return head + run * STRIDE;
    }

    /** Replaces the runs low..high-1 by room for others. The shorter side of the array is moved. */
    private void replace(int low, int high, int by) {
        int gone = high - low - by;
        if (gone > 0 && low < count - high) {
            System.arraycopy(runs, head, runs, head + gone * STRIDE, low * STRIDE);
            head += gone * STRIDE;
            count -= gone;
            return;
        }
        int wanted = count - gone;
        if (at(wanted) > runs.length) {
            long[] larger = new long[Math.max(wanted, count * 2) * STRIDE];
            System.arraycopy(runs, head, larger, 0, count * STRIDE);
            runs = larger;
            head = 0;
        }
        System.arraycopy(runs, at(high), runs, at(low + by), (count - high) * STRIDE);
        count = wanted;
    }

    private void set(int run, long fromEpoch, long fromIndex, long toEpoch, long toIndex) {
        int at = at(run);
        runs[at] = fromEpoch;
        runs[at + 1] = fromIndex;
        runs[at + 2] = toEpoch;
        runs[at + 3] = toIndex;
    }

    private int firstEndingAtOrAfter(long epoch, long index) {
        int low = 0;
        int high = count;
        if (count > 0 && compare(runs[at(count - 1) + 2], runs[at(count - 1) + 3], epoch, index) < 0) {
            return count;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(runs[at(middle) + 2], runs[at(middle) + 3], epoch, index) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int compareFrom(int run, IdRangeSet other, int itsRun) {
        int a = at(run);
        int b = other.at(itsRun);
        return compare(runs[a], runs[a + 1], other.runs[b], other.runs[b + 1]);
    }

    private static int compare(long epoch, long index, long otherEpoch, long otherIndex) {
        return epoch != otherEpoch ? Long.compare(epoch, otherEpoch) : Long.compare(index, otherIndex);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof IdRangeSet set
                && count == set.count
                && Arrays.equals(runs, head, at(count), set.runs, set.head, set.at(set.count));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(Arrays.copyOfRange(runs, head, at(count)));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("[");
        forEachRun((fromEpoch, fromIndex, toEpoch, toIndex) -> {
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
