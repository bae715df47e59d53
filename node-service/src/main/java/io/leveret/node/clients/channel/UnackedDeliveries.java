package io.leveret.node.clients.channel;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The unsettled deliveries of one channel: delivery tag → (source, number within the source). Pure.
 *
 * <p>They are in a ring that is indexed by tag. When the ring is full and mostly settled, because the client keeps a
 * few old deliveries, the old ones move to a tree. So the memory depends on the number of unsettled deliveries and not
 * on the distance of their tags. Settling several deliveries visits them once, and reports ranges of numbers for each
 * source.
 *
 * <p>Bound: the prefetch of the channel, or one million when it has none.
 */
final class UnackedDeliveries<S extends UnackedDeliveries.Source> {
    private static final int CAPACITY_MIN = 64;

    /** The subscription that a delivery came from. Has the range that one {@link #settle} is building for it. */
    abstract static class Source {
        private long runFrom;
        private long runTo;
    }

    private @Nullable Object[] sources = new Object[CAPACITY_MIN];
    private long[] numbers = new long[CAPACITY_MIN];
    private final TreeMap<Long, Straggler<S>> old = new TreeMap<>();
    private final List<S> touched = new ArrayList<>();
    /** The lowest tag that may be in the ring. */
    private long first = 1;

    private long next = 1;
    private int inRing;

    /** The tag for a delivery that needs no settling. */
    long skip() {
        if (inRing == 0) {
            first = next + 1;
        } else if (next - first == sources.length) {
            makeRoom();
        }
        return next++;
    }

    /** Adds a delivery that the client has to settle. @return its tag */
    long add(S source, long number) {
        if (inRing == 0) {
            first = next;
        } else if (next - first == sources.length) {
            makeRoom();
        }
        int slot = slot(next);
        sources[slot] = source;
        numbers[slot] = number;
        inRing++;
        return next++;
    }

    /** The tag that the next delivery gets. */
    long nextTag() {
        return next;
    }

    /** The lowest unsettled tag of each source that has one. */
    Map<S, Long> oldestBySource() {
        Map<S, Long> oldest = new LinkedHashMap<>();
        old.forEach((tag, each) -> oldest.putIfAbsent(each.source, tag));
        for (long tag = first; tag < next && inRing > 0; tag++) {
            S source = at(tag);
            if (source != null && !oldest.containsKey(source)) {
                oldest.put(source, tag);
            }
        }
        return oldest;
    }

    int size() {
        return inRing + old.size();
    }

    /**
     * Settles one delivery, or all up to it. Tag 0 with {@code isMultiple} settles all.
     *
     * @return how many were settled; -1 when the tag is unknown
     */
    int settle(long tag, boolean isMultiple, RangeSink<S> sink) {
        if (tag == 0 && isMultiple) {
            return settleAll(sink);
        } else if (!contains(tag)) {
            return -1;
        } else if (isMultiple) {
            return settleUpTo(tag, sink);
        }
        Straggler<S> straggler = old.remove(tag);
        if (straggler != null) {
            sink.settle(straggler.source, straggler.number, straggler.number);
        } else {
            long number = numbers[slot(tag)];
            sink.settle(take(tag), number, number);
        }
        return 1;
    }

    /**
     * Removes deliveries as {@link #settle} does, and reports them one by one with their tags, so that {@link #restore}
     * can add them again.
     *
     * @return how many were removed; -1 when the tag is unknown
     */
    int take(long tag, boolean isMultiple, RemovalListener<S> taker) {
        if (!(tag == 0 && isMultiple) && !contains(tag)) {
            return -1;
        }
        int before = size();
        long from = isMultiple ? 1 : tag;
        long to = tag == 0 ? next - 1 : tag;
        Map.Entry<Long, Straggler<S>> straggler = old.ceilingEntry(from);
        while (straggler != null && straggler.getKey() <= to) {
            old.remove(straggler.getKey());
            taker.take(straggler.getKey(), straggler.getValue().source, straggler.getValue().number);
            straggler = old.ceilingEntry(from);
        }
        for (long at = Math.max(first, from); at <= to && inRing > 0; at++) {
            if (sources[slot(at)] != null) {
                long number = numbers[slot(at)];
                taker.take(at, take(at), number);
            }
        }
        return before - size();
    }

    @SuppressWarnings("unchecked") // only add() and restore() fill the array
    private @Nullable S at(long tag) {
        return (S) sources[slot(tag)];
    }

    /** Adds a delivery again that {@link #take} has removed, under the same tag. */
    void restore(long tag, S source, long number) {
        if (tag < first) {
            old.put(tag, new Straggler<>(source, number));
        } else {
            sources[slot(tag)] = source;
            numbers[slot(tag)] = number;
            inRing++;
        }
    }

    int settleAll(RangeSink<S> sink) {
        return settleUpTo(Long.MAX_VALUE, sink);
    }

    private int settleUpTo(long tag, RangeSink<S> sink) {
        int before = size();
        while (!old.isEmpty() && old.firstKey() <= tag) {
            Straggler<S> straggler = old.pollFirstEntry().getValue();
            join(straggler.source, straggler.number, sink);
        }
        long end = Math.min(next - 1, tag);
        for (; first <= end && inRing > 0; first++) {
            if (sources[slot(first)] != null) {
                long number = numbers[slot(first)];
                join(take(first), number, sink);
            }
        }
        for (S source : touched) {
            endRun(source, sink);
        }
        touched.clear();
        return before - size();
    }

    private void join(S source, long number, RangeSink<S> sink) {
        Source run = source;
        if (run.runTo == 0) {
            touched.add(source);
        } else if (run.runTo + 1 == number) {
            run.runTo = number;
            return;
        } else {
            sink.settle(source, run.runFrom, run.runTo);
        }
        run.runFrom = number;
        run.runTo = number;
    }

    private void endRun(S source, RangeSink<S> sink) {
        Source run = source;
        long from = run.runFrom;
        long to = run.runTo;
        run.runFrom = 0;
        run.runTo = 0;
        sink.settle(source, from, to);
    }

    boolean contains(long tag) {
        return (tag >= first && tag < next) ? inRing > 0 && sources[slot(tag)] != null : old.containsKey(tag);
    }

    private S take(long tag) {
        int slot = slot(tag);
        S source = at(tag);
        if (source == null) {
            throw new IllegalStateException("delivery tag " + tag + " is settled");
        }
        sources[slot] = null;
        inRing--;
        return source;
    }

    private void makeRoom() {
        if (inRing <= sources.length / 2) {
            for (; next - first > sources.length / 2; first++) {
                if (sources[slot(first)] != null) {
                    long number = numbers[slot(first)];
                    long tag = first;
                    old.put(tag, new Straggler<>(take(tag), number));
                }
            }
            return;
        }
        @Nullable Object[] oldSources = sources;
        long[] oldNumbers = numbers;
        int oldMask = oldSources.length - 1;
        sources = Arrays.copyOf(oldSources, oldSources.length * 2);
        Arrays.fill(sources, null);
        numbers = new long[sources.length];
        for (long tag = first; tag < next; tag++) {
            sources[slot(tag)] = oldSources[(int) tag & oldMask];
            numbers[slot(tag)] = oldNumbers[(int) tag & oldMask];
        }
    }

    private int slot(long tag) {
        return (int) tag & (sources.length - 1);
    }

    private record Straggler<S>(S source, long number) {}

    /** Receives the deliveries that {@link #take} removes. */
    @FunctionalInterface
    interface RemovalListener<S> {
        void take(long tag, S source, long number);
    }

    /** Receives ranges of settled deliveries. */
    @FunctionalInterface
    interface RangeSink<S> {
        /** Deliveries from..to of this source, inclusive. */
        void settle(S source, long from, long to);
    }
}
