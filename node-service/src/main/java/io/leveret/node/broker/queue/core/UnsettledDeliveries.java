package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import java.util.Arrays;

/**
 * Maps the unsettled delivery numbers of one subscription to message ids, in three parallel arrays sorted by number.
 * Most deliveries are settled in order. Entries settled out of order are removed when the arrays fill up, so the arrays
 * only grow when more than half of the entries are unsettled.
 */
public final class UnsettledDeliveries {
    private static final int INITIAL_CAPACITY = 2;
    private static final int MAX_RETAINED_CAPACITY = 1024;
    /** Marks a settled entry in {@link #indexes}. Real message indexes start at 1. */
    private static final long SETTLED = 0;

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
        numbers[end] = number;
        epochs[end] = epoch;
        indexes[end] = index;
        end++;
        count++;
    }

    /** Returns the first slot, settled or not, with at least this number, or {@link #end()} if there is none. */
    int slotOf(long number) {
        if (head == end || number <= numbers[head]) {
            return head;
        }
        long guess = head + (number - numbers[head]);
        if (guess < end && numbers[(int) guess] == number) {
            return (int) guess;
        }
        int low = head;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (numbers[middle] < number) {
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
        return numbers[slot];
    }

    boolean isUnsettled(int slot) {
        return indexes[slot] != SETTLED;
    }

    long epoch(int slot) {
        return epochs[slot];
    }

    long index(int slot) {
        return indexes[slot];
    }

    /** Marks an entry as settled. Slots remain valid until {@link #trim} is called. */
    void settle(int slot) {
        indexes[slot] = SETTLED;
        count--;
    }

    /** Discards the settled entries at the front. Must be called after a series of {@link #settle} calls. */
    void trim() {
        if (count == 0) {
            head = 0;
            end = 0;
            if (numbers.length > MAX_RETAINED_CAPACITY) {
                resize(INITIAL_CAPACITY);
            }
            return;
        }
        while (indexes[head] == SETTLED) {
            head++;
        }
    }

    private void compactOrGrow() {
        int writeSlot = 0;
        for (int slot = head; slot < end; slot++) {
            if (indexes[slot] != SETTLED) {
                numbers[writeSlot] = numbers[slot];
                epochs[writeSlot] = epochs[slot];
                indexes[writeSlot] = indexes[slot];
                writeSlot++;
            }
        }
        head = 0;
        end = writeSlot;
        if (writeSlot > numbers.length / 2) {
            resize(2 * numbers.length);
        }
    }

    private void resize(int length) {
        numbers = Arrays.copyOf(numbers, length);
        epochs = Arrays.copyOf(epochs, length);
        indexes = Arrays.copyOf(indexes, length);
    }

    /** Adds the ids of the unsettled entries in from..to to the builder, and returns their number. */
    public int collectIds(long from, long to, IdRangeSetBuilder builder) {
        int idCount = 0;
        for (int slot = slotOf(from); slot < end && numbers[slot] <= to; slot++) {
            if (indexes[slot] != SETTLED) {
                builder.add(epochs[slot], indexes[slot]);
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
        for (int slot = slotOf(from); slot < end && numbers[slot] <= to; slot++) {
            if (indexes[slot] != SETTLED) {
                visitor.visit(numbers[slot], epochs[slot], indexes[slot]);
            }
        }
    }

    /** Removes the deliveries whose numbers are between {@code from} and {@code to}, inclusive. */
    public void settle(long from, long to) {
        for (int slot = slotOf(from); slot < end && numbers[slot] <= to; slot++) {
            if (indexes[slot] != SETTLED) {
                settle(slot);
            }
        }
        trim();
    }

    /** Removes the deliveries above a number, so that their numbers may be added again. */
    public void removeAfter(long number) {
        while (end > head && numbers[end - 1] > number) {
            count -= indexes[--end] == SETTLED ? 0 : 1;
        }
        trim();
    }

    /** Returns a copy with at most so many deliveries. */
    public UnsettledDeliveries copyOldest(int maxCount) {
        UnsettledDeliveries copy = new UnsettledDeliveries();
        for (int slot = head; slot < end && copy.count < maxCount; slot++) {
            if (indexes[slot] != SETTLED) {
                copy.add(numbers[slot], epochs[slot], indexes[slot]);
            }
        }
        return copy;
    }

    /** Returns the length of the arrays, which includes settled entries and determines the memory use. */
    int capacity() {
        return numbers.length;
    }
}
