package io.leveret.node.broker.queue.core;

import java.util.Arrays;

/** A list of long values without boxing. */
final class LongList {
    private long[] values = new long[2];
    private int size;

    void add(long value) {
        if (size == values.length) {
            values = Arrays.copyOf(values, 2 * size);
        }
        values[size++] = value;
    }

    long get(int index) {
        return values[index];
    }

    int size() {
        return size;
    }

    long[] toArray() {
        return Arrays.copyOf(values, size);
    }
}
