package io.leveret.node.broker.message;

import java.util.Arrays;

/**
 * Collects ids or runs of ids in any order and builds a {@link IdRangeSet} from them. An id that follows the one before
 * extends its run. Any other id begins a new run, and {@link #build} sorts the runs once. So adding costs the same in
 * any order. The builder can be used again after {@link #build}.
 */
public final class IdRangeSetBuilder {
    private static final int STRIDE = IdRangeSet.STRIDE;
    private static final int START_LONGS = STRIDE;
    /** A longer array is not reused for the next set. */
    private static final int KEPT_LONGS_MAX = 8192 * STRIDE;

    private long[] runs = new long[START_LONGS];
    private int length;
    private boolean isSorted = true;

    public IdRangeSetBuilder add(long epoch, long index) {
        return add(epoch, index, index);
    }

    /** Adds first..last (inclusive) of one epoch. */
    public IdRangeSetBuilder add(long epoch, long first, long last) {
        if (length > 0) {
            long lastEpoch = runs[length - 2];
            long lastIndex = runs[length - 1];
            if (epoch == lastEpoch && first == lastIndex + 1) {
                runs[length - 1] = last;
                return this;
            }
            isSorted &= epoch > lastEpoch || (epoch == lastEpoch && first > lastIndex);
        }
        if (length == runs.length) {
            runs = Arrays.copyOf(runs, 2 * length);
        }
        runs[length] = epoch;
        runs[length + 1] = first;
        runs[length + 2] = epoch;
        runs[length + 3] = last;
        length += STRIDE;
        return this;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    /** The number of runs so far, before they are sorted and joined. It determines the memory of the builder. */
    public int runCount() {
        return length / STRIDE;
    }

    /** Builds the set of all added ids. Afterwards the builder is empty. */
    public IdRangeSet build() {
        if (!isSorted) {
            sort();
        }
        IdRangeSet built = new IdRangeSet(Arrays.copyOf(runs, length), length / STRIDE);
        length = 0;
        isSorted = true;
        if (runs.length > KEPT_LONGS_MAX) {
            runs = new long[START_LONGS];
        }
        return built;
    }

    private void sort() {
        // A merge sort over runs. It needs no boxing, and the usual input consists of a few sorted sequences, which
        // take few passes.
        long[] from = runs;
        long[] to = new long[runs.length];
        boolean isMerged = false;
        while (!isMerged) {
            int sequences = mergePass(from, to);
            long[] swap = from;
            from = to;
            to = swap;
            isMerged = sequences <= 1;
        }
        runs = from;
        coalesce();
    }

    /**
     * Merges pairs of sorted sequences from one array into the other.
     *
     * @return the number of remaining sequences
     */
    private int mergePass(long[] from, long[] to) {
        int left = 0;
        int sequences = 0;
        while (left < length) {
            int middle = sequenceEnd(from, left);
            int end = middle < length ? sequenceEnd(from, middle) : middle;
            int a = left;
            int b = middle;
            for (int at = left; at < end; at += STRIDE) {
                boolean takesA = b >= end || (a < middle && !isBefore(from, b, a));
                int source = takesA ? a : b;
                System.arraycopy(from, source, to, at, STRIDE);
                if (takesA) {
                    a += STRIDE;
                } else {
                    b += STRIDE;
                }
            }
            left = end;
            sequences++;
        }
        return sequences;
    }

    private int sequenceEnd(long[] array, int start) {
        int end = start + STRIDE;
        while (end < length && !isBefore(array, end, end - STRIDE)) {
            end += STRIDE;
        }
        return end;
    }

    private static boolean isBefore(long[] array, int a, int b) {
        return array[a] < array[b] || (array[a] == array[b] && array[a + 1] < array[b + 1]);
    }

    /** Joins runs of one epoch that overlap or touch. */
    private void coalesce() {
        int kept = STRIDE;
        for (int at = STRIDE; at < length; at += STRIDE) {
            if (runs[at] == runs[kept - 2] && runs[at + 1] <= runs[kept - 1] + 1) {
                runs[kept - 1] = Math.max(runs[kept - 1], runs[at + 3]);
            } else {
                System.arraycopy(runs, at, runs, kept, STRIDE);
                kept += STRIDE;
            }
        }
        length = kept;
    }
}
