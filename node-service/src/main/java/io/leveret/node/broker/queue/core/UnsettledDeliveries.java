package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.LongRows;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Maps the unsettled delivery numbers of one subscription to message ids, in three parallel arrays sorted by number.
 * Most deliveries are settled in order. Entries settled out of order are removed when the arrays fill up, so the arrays
 * only grow when more than half of the entries are unsettled.
 *
 * <p>A move holds every message that it skips, which may be a whole backlog. So when the largest arrays fill up, their
 * entries are packed into about 4 bytes each, and get negative slots. Packed entries are slow to settle out of order.
 */
public final class UnsettledDeliveries {
    private static final int INITIAL_CAPACITY = 2;
    private static final int MAX_RETAINED_CAPACITY = 1024;
    /** Twice the unacked deliveries that a client's channel may have, so that those are never packed. */
    private static final int MAX_CAPACITY = 1 << 21;
    /** Marks a settled entry in {@link #indexes}. Real message indexes start at 1. */
    private static final long SETTLED = 0;

    private static final int NUMBER = 0;
    private static final int EPOCH = 1;
    private static final int INDEX = 2;
    private static final int COLUMNS = 3;

    /** The entries before slot 0. */
    private @Nullable LongRows packed;

    private long[] numbers = new long[INITIAL_CAPACITY];
    private long[] epochs = new long[INITIAL_CAPACITY];
    private long[] indexes = new long[INITIAL_CAPACITY];
    private int head;
    private int end;
    private int count;

    public int count() {
        return count;
    }

    /** Adds a delivery, whose number must be higher than all previous ones. */
    public void add(long number, long epoch, long index) {
        if (end == numbers.length) {
            compactOrGrow();
        }
        if (end >= 0) {
            numbers[end] = number;
            epochs[end] = epoch;
            indexes[end] = index;
        } else {
            setPacked(end, number, epoch, index);
        }
        end++;
        count++;
    }

    /** Returns the first slot, settled or not, with at least this number, or {@link #end()} if there is none. */
    int slotOf(long number) {
        if (head == end || number <= number(head)) {
            return head;
        }
        long guess = head + (number - number(head));
        if (guess < end && number((int) guess) == number) {
            return (int) guess;
        }
        int low = head;
        int high = end;
        while (low < high) {
            int middle = (low + high) >> 1;
            if (number(middle) < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the slot after the last entry. */
    int end() {
        return end;
    }

    long number(int slot) {
        return slot >= 0 ? numbers[slot] : getPacked(slot, NUMBER);
    }

    boolean isUnsettled(int slot) {
        return index(slot) != SETTLED;
    }

    long epoch(int slot) {
        return slot >= 0 ? epochs[slot] : getPacked(slot, EPOCH);
    }

    long index(int slot) {
        return slot >= 0 ? indexes[slot] : getPacked(slot, INDEX);
    }

    private long getPacked(int slot, int column) {
        LongRows rows = Objects.requireNonNull(packed);
        return rows.get(rows.size() + slot, column);
    }

    private void setPacked(int slot, long number, long epoch, long index) {
        LongRows rows = Objects.requireNonNull(packed);
        rows.set(rows.size() + slot, NUMBER, number);
        rows.set(rows.size() + slot, EPOCH, epoch);
        rows.set(rows.size() + slot, INDEX, index);
    }

    /** Marks an entry as settled. Slots remain valid until {@link #trim} is called. */
    void settle(int slot) {
        if (slot >= 0) {
            indexes[slot] = SETTLED;
        } else {
            setPacked(slot, number(slot), epoch(slot), SETTLED);
        }
        count--;
    }

    /** Discards the settled entries at the front. Must be called after a series of {@link #settle} calls. */
    void trim() {
        if (count == 0) {
            head = 0;
            end = 0;
            packed = null;
            if (numbers.length > MAX_RETAINED_CAPACITY) {
                resize(INITIAL_CAPACITY);
            }
            return;
        }
        while (index(head) == SETTLED) {
            head++;
        }
    }

    private void compactOrGrow() {
        int writeSlot = 0;
        for (int slot = Math.max(head, 0); slot < end; slot++) {
            if (indexes[slot] != SETTLED) {
                numbers[writeSlot] = numbers[slot];
                epochs[writeSlot] = epochs[slot];
                indexes[writeSlot] = indexes[slot];
                writeSlot++;
            }
        }
        if (head >= 0) {
            head = 0;
            packed = null;
        }
        end = writeSlot;
        if (end > MAX_CAPACITY / 2) {
            pack();
        } else if (end > numbers.length / 2) {
            resize(2 * numbers.length);
        }
    }

    /** Moves all entries from the arrays to {@link #packed}. */
    private void pack() {
        if (packed == null) {
            packed = new LongRows(COLUMNS);
        }
        for (int slot = 0; slot < end; slot++) {
            packed.insert(packed.size());
            setPacked(-1, numbers[slot], epochs[slot], indexes[slot]);
        }
        head -= end;
        end = 0;
        resize(INITIAL_CAPACITY);
    }

    private void resize(int length) {
        numbers = Arrays.copyOf(numbers, length);
        epochs = Arrays.copyOf(epochs, length);
        indexes = Arrays.copyOf(indexes, length);
    }

    /** Adds the ids of the unsettled entries in from..to to the builder, and returns their number. */
    public int collectIds(long from, long to, IdRangeSetBuilder builder) {
        int idCount = 0;
        for (int slot = slotOf(from); slot < end && number(slot) <= to; slot++) {
            if (isUnsettled(slot)) {
                builder.add(epoch(slot), index(slot));
                idCount++;
            }
        }
        return idCount;
    }

    @FunctionalInterface
    public interface Visitor {
        void visit(long number, long epoch, long index);
    }

    /** Visits the unsettled entries in from..to. */
    public void forEach(long from, long to, Visitor visitor) {
        for (int slot = slotOf(from); slot < end && number(slot) <= to; slot++) {
            if (isUnsettled(slot)) {
                visitor.visit(number(slot), epoch(slot), index(slot));
            }
        }
    }

    /** Removes the deliveries whose numbers are between {@code from} and {@code to}, inclusive. */
    public void settle(long from, long to) {
        for (int slot = slotOf(from); slot < end && number(slot) <= to; slot++) {
            if (isUnsettled(slot)) {
                settle(slot);
            }
        }
        trim();
    }

    /** Removes the deliveries above a number, so that their numbers may be added again. */
    public void removeAfter(long number) {
        while (end > head && number(end - 1) > number) {
            count -= index(--end) == SETTLED ? 0 : 1;
        }
        trim();
    }

    /** Returns a copy with at most {@code maxCount} deliveries. */
    public UnsettledDeliveries copyOldest(int maxCount) {
        UnsettledDeliveries copy = new UnsettledDeliveries();
        for (int slot = head; slot < end && copy.count < maxCount; slot++) {
            if (isUnsettled(slot)) {
                copy.add(number(slot), epoch(slot), index(slot));
            }
        }
        return copy;
    }

    /** Returns the length of the arrays, which includes settled entries and determines the memory use. */
    int capacity() {
        return numbers.length;
    }
}
