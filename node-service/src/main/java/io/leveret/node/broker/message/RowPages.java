package io.leveret.node.broker.message;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a long {@link LongRows}, in pages. A page stores each value as its distance from the column's minimum,
 * in as few bytes as the largest one needs. Only the two pages that were written last are unpacked, so that a queue can
 * work at both ends. Not thread-safe, but any number of threads may read rows that no longer change.
 */
final class RowPages {
    private static final int MAX_PAGE_ROWS = 512;

    private final int width;
    private final List<Page> pages = new ArrayList<>();
    /** The number of each page's first row, followed by the number of rows. All are relative to the first element. */
    private long[] starts = new long[2];

    private @Nullable Page lastWritten;
    private @Nullable Page previouslyWritten;
    /** The page that was found last. Concurrent readers may overwrite it, since any value is only a guess. */
    private int lastFound;

    /** Has either unpacked values or their packed form. */
    private static final class Page {
        long[] values = {};

        @Nullable
        Packed packed;

        int size;
    }

    /** An immutable page. Each row has the bytes of column c from {@code offsets[c]} to {@code offsets[c + 1]}. */
    private static final class Packed {
        final long[] minima;
        final long[] sums;
        final int[] offsets;
        final byte[] bytes;

        Packed(long[] values, int size, int width) {
            minima = Arrays.copyOf(values, width);
            sums = new long[width];
            offsets = new int[width + 1];
            for (int column = 0; column < width; column++) {
                long max = 0;
                for (int i = column; i < size * width; i += width) {
                    minima[column] = Math.min(minima[column], values[i]);
                    max = Math.max(max, values[i]);
                    sums[column] += values[i];
                }
                offsets[column + 1] =
                        offsets[column] + Long.BYTES - Long.numberOfLeadingZeros(max - minima[column]) / 8;
            }
            bytes = new byte[size * offsets[width]];
            int position = 0;
            for (int row = 0; row < size; row++) {
                for (int column = 0; column < width; column++) {
                    long distance = values[row * width + column] - minima[column];
                    for (int i = offsets[column]; i < offsets[column + 1]; i++, distance >>>= 8) {
                        bytes[position++] = (byte) distance;
                    }
                }
            }
        }

        long get(int row, int column) {
            int start = row * offsets[minima.length];
            long distance = 0;
            for (int i = offsets[column + 1] - 1; i >= offsets[column]; i--) {
                distance = distance << 8 | (bytes[start + i] & 0xff);
            }
            return minima[column] + distance;
        }
    }

    RowPages(int width) {
        this.width = width;
    }

    long get(int row, int column) {
        int position = find(row);
        Page page = pages.get(position);
        int offset = row - start(position);
        return page.packed == null ? page.values[offset * width + column] : page.packed.get(offset, column);
    }

    void set(int row, int column, long value) {
        int position = find(row);
        unpack(pages.get(position))[(row - start(position)) * width + column] = value;
    }

    long sum(int column) {
        long sum = 0;
        for (Page page : pages) {
            if (page.packed != null) {
                sum += page.packed.sums[column];
            } else {
                for (int row = 0; row < page.size; row++) {
                    sum += page.values[row * width + column];
                }
            }
        }
        return sum;
    }

    void insert(int row) {
        if (pages.isEmpty()) {
            pages.add(new Page());
        }
        boolean isAppend = row == start(pages.size());
        int position = isAppend ? pages.size() - 1 : find(row);
        if (pages.get(position).size == MAX_PAGE_ROWS) {
            split(position, isAppend ? MAX_PAGE_ROWS : MAX_PAGE_ROWS / 2);
            position += row >= start(position + 1) ? 1 : 0;
        }
        Page page = pages.get(position);
        long[] values = unpack(page);
        int offset = (row - start(position)) * width;
        System.arraycopy(values, offset, values, offset + width, page.size * width - offset);
        resize(position, 1);
    }

    /** Moves the rows of a page from the given one on to a new page. */
    private void split(int position, int firstMoved) {
        Page left = pages.get(position);
        Page right = new Page();
        right.size = left.size - firstMoved;
        if (right.size > 0) {
            System.arraycopy(unpack(left), firstMoved * width, unpack(right), 0, right.size * width);
            left.size = firstMoved;
        }
        if (pages.size() + 1 == starts.length) {
            starts = Arrays.copyOf(starts, 2 * starts.length);
        }
        System.arraycopy(starts, position + 1, starts, position + 2, pages.size() - position);
        starts[position + 1] = starts[position] + firstMoved;
        pages.add(position + 1, right);
    }

    void remove(int from, int until) {
        for (int remaining = until - from; remaining > 0; ) {
            int position = find(from);
            Page page = pages.get(position);
            int first = from - start(position);
            int count = Math.min(remaining, page.size - first);
            if (count < page.size) {
                long[] values = unpack(page);
                int end = (first + count) * width;
                System.arraycopy(values, end, values, first * width, page.size * width - end);
            }
            resize(position, -count);
            if (page.size == 0) {
                System.arraycopy(starts, position + 1, starts, position, pages.size() - position);
                pages.remove(position);
            }
            remaining -= count;
        }
    }

    /** Changes the size of a page, and renumbers the shorter side. */
    private void resize(int position, int delta) {
        pages.get(position).size += delta;
        if (2 * position < pages.size()) {
            for (int i = 0; i <= position; i++) {
                starts[i] -= delta;
            }
        } else {
            for (int i = position + 1; i <= pages.size(); i++) {
                starts[i] += delta;
            }
        }
    }

    private int start(int position) {
        return (int) (starts[position] - starts[0]);
    }

    private int find(int row) {
        int position = lastFound;
        if (position >= pages.size() || row < start(position) || row >= start(position + 1)) {
            position = Arrays.binarySearch(starts, 0, pages.size(), starts[0] + row);
            position = position >= 0 ? position : -2 - position;
            lastFound = position;
        }
        return position;
    }

    /** Returns the values of a page for writing. They are valid until two other pages have been unpacked. */
    private long[] unpack(Page page) {
        if (page == lastWritten) {
            return page.values;
        } else if (page != previouslyWritten) {
            page.values = previouslyWritten == null ? new long[MAX_PAGE_ROWS * width] : pack(previouslyWritten);
            for (int row = 0; page.packed != null && row < page.size; row++) {
                for (int column = 0; column < width; column++) {
                    page.values[row * width + column] = page.packed.get(row, column);
                }
            }
            page.packed = null;
        }
        previouslyWritten = lastWritten;
        lastWritten = page;
        return page.values;
    }

    /** Returns the page's former array, for reuse. */
    private long[] pack(Page page) {
        long[] values = page.values;
        page.packed = page.size == 0 ? null : new Packed(values, page.size, width);
        page.values = new long[0];
        return values;
    }

    /** Takes time proportional to the number of pages, because the packed ones are shared. */
    RowPages copy() {
        RowPages copy = new RowPages(width);
        copy.starts = starts.clone();
        for (Page page : pages) {
            Page pageCopy = new Page();
            pageCopy.size = page.size;
            pageCopy.packed = page.packed != null ? page.packed : new Packed(page.values, page.size, width);
            copy.pages.add(pageCopy);
        }
        return copy;
    }
}
