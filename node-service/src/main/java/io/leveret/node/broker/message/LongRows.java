package io.leveret.node.broker.message;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A list of rows of longs, such as id ranges or deliveries. A short list is one array. A list that may have
 * a row for each message of a backlog is stored in {@link RowPages} instead, which take a few bytes per row and need no
 * large array. Not thread-safe, but any number of threads may read a list that no longer changes.
 */
public final class LongRows {
    /** The number of rows above which {@link #insert} turns an array into pages. */
    static final int MAX_FLAT_ROWS = 8192;

    /** Shared, because most lists stay empty. */
    private static final long[] NO_VALUES = {};

    private final int width;
    private long[] values;
    /** Offset of the first row. Queues mostly remove their first rows, which only advances this offset. */
    private int head;

    private int size;
    private @Nullable RowPages pages;

    public LongRows(int width) {
        this(width, NO_VALUES);
    }

    /** Wraps an array of whole rows without copying it. */
    LongRows(int width, long[] values) {
        this.width = width;
        this.values = values;
        this.size = values.length / width;
    }

    public int size() {
        return size;
    }

    boolean isPaged() {
        return pages != null;
    }

    public long get(int row, int column) {
        return pages == null ? values[head + row * width + column] : pages.get(row, column);
    }

    public void set(int row, int column, long value) {
        if (pages == null) {
            values[head + row * width + column] = value;
        } else {
            pages.set(row, column, value);
        }
    }

    /** Returns the sum of a column, which may overflow. Takes constant time for each packed page. */
    long sum(int column) {
        if (pages != null) {
            return pages.sum(column);
        }
        long sum = 0;
        for (int row = 0; row < size; row++) {
            sum += get(row, column);
        }
        return sum;
    }

    /** Inserts a row, whose values the caller must set. */
    public void insert(int row) {
        if (pages == null && size >= MAX_FLAT_ROWS) {
            pages = new RowPages(width);
            for (int source = 0; source < size; source++) {
                pages.insert(source);
                for (int column = 0; column < width; column++) {
                    pages.set(source, column, values[head + source * width + column]);
                }
            }
            values = NO_VALUES;
            head = 0;
        }
        insertWithoutPaging(row);
    }

    /** Like {@link #insert}, but never turns an array into pages. For rows that are bounded and soon removed. */
    public void insertWithoutPaging(int row) {
        if (pages != null) {
            pages.insert(row);
        } else {
            ensureSpaceForRow();
            move(row, row + 1, size - row);
        }
        size++;
    }

    private void move(int fromRow, int toRow, int count) {
        if (count > 0) {
            System.arraycopy(values, head + fromRow * width, values, head + toRow * width, count * width);
        }
    }

    private void ensureSpaceForRow() {
        int used = size * width;
        if (head + used == values.length) {
            long[] target = 2 * used < values.length ? values : new long[Math.max(width, 2 * used)];
            System.arraycopy(values, head, target, 0, used);
            values = target;
            head = 0;
        }
    }

    /** Removes the rows from {@code from} (inclusive) to {@code until} (exclusive). Shifts the shorter side. */
    public void remove(int from, int until) {
        if (from == until) {
            return;
        } else if (pages != null) {
            pages.remove(from, until);
        } else if (from < size - until) {
            move(0, until - from, from);
            head += (until - from) * width;
        } else {
            move(until, from, size - until);
        }
        size -= until - from;
        if (pages != null && size <= MAX_FLAT_ROWS / 4) {
            values = toArray();
            pages = null;
        }
    }

    /** Returns the number of rows for which memory is allocated. */
    public int capacity() {
        return pages == null ? values.length / width : size;
    }

    public LongRows copy() {
        if (pages == null) {
            return new LongRows(width, Arrays.copyOfRange(values, head, head + size * width));
        }
        LongRows copy = new LongRows(width);
        copy.pages = pages.copy();
        copy.size = size;
        return copy;
    }

    private long[] toArray() {
        long[] array = new long[size * width];
        Arrays.setAll(array, offset -> get(offset / width, offset % width));
        return array;
    }
}
