package io.leveret.node.broker.message;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link IdRangeSet} from ids or ranges in any order. Consecutive ids extend the last range. {@link #build}
 * sorts the ranges once, so the cost of adding does not depend on the order. Reusable.
 */
public final class IdRangeSetBuilder {
    private static final int STRIDE = IdRangeSet.STRIDE;
    private static final int INITIAL_LENGTH = STRIDE;
    private static final int MAX_LENGTH = LongRows.MAX_FLAT_ROWS * STRIDE;

    private long[] ranges = new long[INITIAL_LENGTH];
    private int length;
    private boolean isSorted = true;
    /** The ranges that no longer fitted into the array. */
    private @Nullable IdRangeSet earlier;

    public IdRangeSetBuilder add(long epoch, long index) {
        return add(epoch, index, index);
    }

    /** Adds first..last (inclusive) of one epoch. */
    public IdRangeSetBuilder add(long epoch, long first, long last) {
        if (length > 0) {
            long lastEpoch = ranges[length - 2];
            long lastIndex = ranges[length - 1];
            if (epoch == lastEpoch && first == lastIndex + 1) {
                ranges[length - 1] = last;
                return this;
            }
            isSorted &= epoch > lastEpoch || (epoch == lastEpoch && first > lastIndex);
        }
        if (length == MAX_LENGTH) {
            earlier = build();
        } else if (length == ranges.length) {
            ranges = Arrays.copyOf(ranges, 2 * length);
        }
        ranges[length] = epoch;
        ranges[length + 1] = first;
        ranges[length + 2] = epoch;
        ranges[length + 3] = last;
        length += STRIDE;
        return this;
    }

    /** Adds an id that follows the one added last, together with all ids between the two if they have the same epoch. */
    public IdRangeSetBuilder extendTo(long epoch, long index) {
        return add(epoch, length > 0 && ranges[length - 2] == epoch ? ranges[length - 1] + 1 : index, index);
    }

    public boolean isEmpty() {
        return length == 0;
    }

    /** Returns the number of ranges before sorting and coalescing, which determines the builder's memory use. */
    public int rangeCount() {
        return length / STRIDE + (earlier == null ? 0 : earlier.rangeCount());
    }

    /** Builds the set of all added ids, and resets the builder. */
    public IdRangeSet build() {
        if (!isSorted) {
            sort();
        }
        IdRangeSet result = new IdRangeSet(new LongRows(STRIDE, Arrays.copyOf(ranges, length)));
        if (earlier != null) {
            earlier.addAll(result);
            result = earlier;
        }
        earlier = null;
        length = 0;
        isSorted = true;
        return result;
    }

    private void sort() {
        // Natural merge sort: it needs no boxing, and few passes, as typical input has few sorted runs.
        long[] from = ranges;
        long[] to = new long[ranges.length];
        boolean isMerged = false;
        while (!isMerged) {
            int runs = mergePass(from, to);
            long[] swap = from;
            from = to;
            to = swap;
            isMerged = runs <= 1;
        }
        ranges = from;
        coalesce();
    }

    /** Merges pairs of sorted runs from one array into the other. Returns the number of remaining runs. */
    private int mergePass(long[] from, long[] to) {
        int start = 0;
        int runs = 0;
        while (start < length) {
            int middle = runEnd(from, start);
            int end = middle < length ? runEnd(from, middle) : middle;
            int left = start;
            int right = middle;
            for (int offset = start; offset < end; offset += STRIDE) {
                boolean takeLeft = right >= end || (left < middle && !isBefore(from, right, left));
                int source = takeLeft ? left : right;
                System.arraycopy(from, source, to, offset, STRIDE);
                if (takeLeft) {
                    left += STRIDE;
                } else {
                    right += STRIDE;
                }
            }
            start = end;
            runs++;
        }
        return runs;
    }

    private int runEnd(long[] array, int start) {
        int end = start + STRIDE;
        while (end < length && !isBefore(array, end, end - STRIDE)) {
            end += STRIDE;
        }
        return end;
    }

    private static boolean isBefore(long[] array, int a, int b) {
        return array[a] < array[b] || (array[a] == array[b] && array[a + 1] < array[b + 1]);
    }

    /** Merges overlapping or adjacent ranges within an epoch. */
    private void coalesce() {
        int writeOffset = STRIDE;
        for (int offset = STRIDE; offset < length; offset += STRIDE) {
            if (ranges[offset] == ranges[writeOffset - 2] && ranges[offset + 1] <= ranges[writeOffset - 1] + 1) {
                ranges[writeOffset - 1] = Math.max(ranges[writeOffset - 1], ranges[offset + 3]);
            } else {
                System.arraycopy(ranges, offset, ranges, writeOffset, STRIDE);
                writeOffset += STRIDE;
            }
        }
        length = writeOffset;
    }
}
