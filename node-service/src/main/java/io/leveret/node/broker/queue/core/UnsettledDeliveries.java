package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.LongRows;

/**
 * Maps the unsettled delivery numbers of one subscription to message ids, in rows sorted by number. Most deliveries are
 * settled in order. Entries settled out of order are removed once they are the majority. A subscription may hold a whole
 * backlog, as a move does with the messages that it skips, and then needs about 4 bytes per delivery.
 */
public final class UnsettledDeliveries {
    private static final int NUMBER = 0;
    private static final int EPOCH = 1;
    private static final int INDEX = 2;
    private static final int COLUMNS = 3;

    private static final int MAX_RETAINED_CAPACITY = 1024;
    /** The index of a settled entry. Real message indexes start at 1. */
    private static final long SETTLED = 0;

    private LongRows rows = new LongRows(COLUMNS);
    private int count;

    public int count() {
        return count;
    }

    /** Adds a delivery, whose number must be higher than all previous ones. */
    public void add(long number, long epoch, long index) {
        if (end() > 2 * count) {
            removeSettled();
        }
        rows.insert(end());
        set(end() - 1, number, epoch, index);
        count++;
    }

    private void set(int slot, long number, long epoch, long index) {
        rows.set(slot, NUMBER, number);
        rows.set(slot, EPOCH, epoch);
        rows.set(slot, INDEX, index);
    }

    /** Returns the first slot, settled or not, with at least this number, or {@link #end()} if there is none. */
    int slotOf(long number) {
        if (end() == 0 || number <= number(0)) {
            return 0;
        }
        long guess = number - number(0);
        if (guess < end() && number((int) guess) == number) {
            return (int) guess;
        }
        int low = 0;
        int high = end();
        while (low < high) {
            int middle = (low + high) >>> 1;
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
        return rows.size();
    }

    long number(int slot) {
        return rows.get(slot, NUMBER);
    }

    boolean isUnsettled(int slot) {
        return index(slot) != SETTLED;
    }

    long epoch(int slot) {
        return rows.get(slot, EPOCH);
    }

    long index(int slot) {
        return rows.get(slot, INDEX);
    }

    /** Marks an entry as settled. Slots remain valid until {@link #trim} is called. */
    void settle(int slot) {
        rows.set(slot, INDEX, SETTLED);
        count--;
    }

    /** Discards the settled entries at the front. Must be called after a series of {@link #settle} calls. */
    void trim() {
        if (count == 0 && capacity() > MAX_RETAINED_CAPACITY) {
            rows = new LongRows(COLUMNS);
        }
        int first = 0;
        while (first < end() && !isUnsettled(first)) {
            first++;
        }
        rows.remove(0, first);
    }

    private void removeSettled() {
        int writeSlot = 0;
        for (int slot = 0; slot < end(); slot++) {
            if (isUnsettled(slot)) {
                set(writeSlot++, number(slot), epoch(slot), index(slot));
            }
        }
        rows.remove(writeSlot, end());
    }

    /** Adds the ids of the unsettled entries in from..to to the builder, and returns their number. */
    public int collectIds(long from, long to, IdRangeSetBuilder builder) {
        int idCount = 0;
        for (int slot = slotOf(from); slot < end() && number(slot) <= to; slot++) {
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
        for (int slot = slotOf(from); slot < end() && number(slot) <= to; slot++) {
            if (isUnsettled(slot)) {
                visitor.visit(number(slot), epoch(slot), index(slot));
            }
        }
    }

    /** Removes the deliveries whose numbers are between {@code from} and {@code to}, inclusive. */
    public void settle(long from, long to) {
        for (int slot = slotOf(from); slot < end() && number(slot) <= to; slot++) {
            if (isUnsettled(slot)) {
                settle(slot);
            }
        }
        trim();
    }

    /** Removes the deliveries above a number, so that their numbers may be added again. */
    public void removeAfter(long number) {
        int first = number == Long.MAX_VALUE ? end() : slotOf(number + 1);
        for (int slot = first; slot < end(); slot++) {
            count -= isUnsettled(slot) ? 1 : 0;
        }
        rows.remove(first, end());
        trim();
    }

    /** Returns a copy with at most so many deliveries. */
    public UnsettledDeliveries copyOldest(int maxCount) {
        UnsettledDeliveries copy = new UnsettledDeliveries();
        for (int slot = 0; slot < end() && copy.count < maxCount; slot++) {
            if (isUnsettled(slot)) {
                copy.add(number(slot), epoch(slot), index(slot));
            }
        }
        return copy;
    }

    /** Returns the number of entries for which memory is allocated, including the settled ones. */
    int capacity() {
        return rows.capacity();
    }
}
