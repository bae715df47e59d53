package io.leveret.node.broker.queue.core;

import java.util.Arrays;

/** A binary min-heap of message ids by due time, with 24 to 48 bytes per entry. Not thread-safe. */
final class DueTimeHeap {
    private static final int STRIDE = 3;
    private static final int MIN_ENTRIES = 8;
    private static final long[] EMPTY = {};

    /** The due time, epoch and index of each entry. */
    private long[] entries = EMPTY;

    private int size;

    int size() {
        return size;
    }

    long firstDueAtMillis() {
        return entries[0];
    }

    long firstEpoch() {
        return entries[1];
    }

    long firstIndex() {
        return entries[2];
    }

    boolean isFirst(long dueAtMillis, long epoch, long index) {
        return size > 0 && firstDueAtMillis() == dueAtMillis && firstEpoch() == epoch && firstIndex() == index;
    }

    void add(long dueAtMillis, long epoch, long index) {
        if (STRIDE * size == entries.length) {
            resize();
        }
        int position = size++;
        entries[STRIDE * position] = dueAtMillis;
        entries[STRIDE * position + 1] = epoch;
        entries[STRIDE * position + 2] = index;
        while (position > 0 && isBefore(position, (position - 1) / 2)) {
            swap(position, (position - 1) / 2);
            position = (position - 1) / 2;
        }
    }

    void removeFirst() {
        swap(0, --size);
        int position = 0;
        for (int child = 1; child < size; child = 2 * position + 1) {
            child += child + 1 < size && isBefore(child + 1, child) ? 1 : 0;
            if (!isBefore(child, position)) {
                break;
            }
            swap(child, position);
            position = child;
        }
        if (entries.length > 2 * STRIDE * Math.max(MIN_ENTRIES, size)) {
            resize();
        }
    }

    void clear() {
        entries = EMPTY;
        size = 0;
    }

    private void resize() {
        entries = Arrays.copyOf(entries, STRIDE * Math.max(MIN_ENTRIES, size + size / 2));
    }

    /** Orders by id within a millisecond, so that messages that were requeued together keep their order. */
    private boolean isBefore(int a, int b) {
        return Arrays.compare(entries, STRIDE * a, STRIDE * (a + 1), entries, STRIDE * b, STRIDE * (b + 1)) < 0;
    }

    private void swap(int a, int b) {
        for (int field = 0; field < STRIDE; field++) {
            long value = entries[STRIDE * a + field];
            entries[STRIDE * a + field] = entries[STRIDE * b + field];
            entries[STRIDE * b + field] = value;
        }
    }
}
