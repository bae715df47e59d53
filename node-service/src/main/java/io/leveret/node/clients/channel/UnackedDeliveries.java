package io.leveret.node.clients.channel;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the unsettled deliveries of one channel: each tag maps to a subscription and its delivery number.
 * Deterministic.
 *
 * <p>Deliveries are stored in a ring buffer indexed by tag. If the ring is full but mostly settled, because the client
 * holds on to a few old deliveries, those move to a tree map. Memory therefore depends on the number of unsettled
 * deliveries, not on the spread of their tags. Settling with {@code multiple} visits each delivery once, and reports
 * ranges per subscription.
 *
 * <p>The size is limited by the channel's prefetch, or to about one million deliveries if there is none.
 */
final class UnackedDeliveries<S extends UnackedDeliveries.Source> {
    private static final int MIN_CAPACITY = 8;

    /** The subscription that a delivery came from. Holds the range that {@link #settle} is accumulating for it. */
    abstract static class Source {
        private long rangeFrom;
        private long rangeTo;
    }

    private @Nullable Object[] sources = new Object[MIN_CAPACITY];
    private long[] numbers = new long[MIN_CAPACITY];
    private final TreeMap<Long, Straggler<S>> stragglers = new TreeMap<>();
    private final List<S> openSources = new ArrayList<>();
    /** The lowest delivery tag that may be in the ring buffer. */
    private long firstTag = 1;

    private long nextTag = 1;
    private int ringCount;

    /** Allocates a tag for a delivery that does not need to be settled. */
    long skipTag() {
        if (ringCount == 0) {
            firstTag = nextTag + 1;
        } else if (nextTag - firstTag == sources.length) {
            growOrCompact();
        }
        return nextTag++;
    }

    /** Adds a delivery that the client must settle, and returns its tag. */
    long add(S source, long number) {
        if (ringCount == 0) {
            firstTag = nextTag;
        } else if (nextTag - firstTag == sources.length) {
            growOrCompact();
        }
        int slot = slot(nextTag);
        sources[slot] = source;
        numbers[slot] = number;
        ringCount++;
        return nextTag++;
    }

    long nextTag() {
        return nextTag;
    }

    /** Returns the lowest unsettled tag of each subscription that has unsettled deliveries. */
    Map<S, Long> oldestBySource() {
        Map<S, Long> oldest = new LinkedHashMap<>();
        stragglers.forEach((tag, straggler) -> oldest.putIfAbsent(straggler.source, tag));
        for (long tag = firstTag; tag < nextTag && ringCount > 0; tag++) {
            S source = sourceAt(tag);
            if (source != null && !oldest.containsKey(source)) {
                oldest.put(source, tag);
            }
        }
        return oldest;
    }

    int size() {
        return ringCount + stragglers.size();
    }

    /**
     * Settles one delivery, or all up to and including it; tag 0 with {@code isMultiple} settles all. Returns the
     * number settled, or -1 if the tag is unknown.
     */
    int settle(long tag, boolean isMultiple, RangeSink<S> sink) {
        if (tag == 0 && isMultiple) {
            return settleAll(sink);
        } else if (!contains(tag)) {
            return -1;
        } else if (isMultiple) {
            return settleUpTo(tag, sink);
        }
        Straggler<S> straggler = stragglers.remove(tag);
        if (straggler != null) {
            sink.settle(straggler.source, straggler.number, straggler.number);
        } else {
            long number = numbers[slot(tag)];
            sink.settle(take(tag), number, number);
        }
        return 1;
    }

    /** Like {@link #settle}, but reports each delivery with its tag, so that {@link #restore} can put it back. */
    int take(long tag, boolean isMultiple, RemovalListener<S> listener) {
        if (!(tag == 0 && isMultiple) && !contains(tag)) {
            return -1;
        }
        int sizeBefore = size();
        long from = isMultiple ? 1 : tag;
        long to = tag == 0 ? nextTag - 1 : tag;
        Map.Entry<Long, Straggler<S>> straggler = stragglers.ceilingEntry(from);
        while (straggler != null && straggler.getKey() <= to) {
            stragglers.remove(straggler.getKey());
            listener.onRemoved(straggler.getKey(), straggler.getValue().source, straggler.getValue().number);
            straggler = stragglers.ceilingEntry(from);
        }
        for (long currentTag = Math.max(firstTag, from); currentTag <= to && ringCount > 0; currentTag++) {
            if (sources[slot(currentTag)] != null) {
                long number = numbers[slot(currentTag)];
                listener.onRemoved(currentTag, take(currentTag), number);
            }
        }
        return sizeBefore - size();
    }

    @SuppressWarnings("unchecked") // only add() and restore() fill the array
    private @Nullable S sourceAt(long tag) {
        return (S) sources[slot(tag)];
    }

    /** Puts a delivery that {@link #take} removed back under its original tag. */
    void restore(long tag, S source, long number) {
        if (tag < firstTag) {
            stragglers.put(tag, new Straggler<>(source, number));
        } else {
            sources[slot(tag)] = source;
            numbers[slot(tag)] = number;
            ringCount++;
        }
    }

    int settleAll(RangeSink<S> sink) {
        return settleUpTo(Long.MAX_VALUE, sink);
    }

    private int settleUpTo(long tag, RangeSink<S> sink) {
        int sizeBefore = size();
        while (!stragglers.isEmpty() && stragglers.firstKey() <= tag) {
            Straggler<S> straggler = stragglers.pollFirstEntry().getValue();
            extendRange(straggler.source, straggler.number, sink);
        }
        long end = Math.min(nextTag - 1, tag);
        for (; firstTag <= end && ringCount > 0; firstTag++) {
            if (sources[slot(firstTag)] != null) {
                long number = numbers[slot(firstTag)];
                extendRange(take(firstTag), number, sink);
            }
        }
        for (S source : openSources) {
            flushRange(source, sink);
        }
        openSources.clear();
        return sizeBefore - size();
    }

    private void extendRange(S source, long number, RangeSink<S> sink) {
        Source range = source;
        if (range.rangeTo == 0) {
            openSources.add(source);
        } else if (range.rangeTo + 1 == number) {
            range.rangeTo = number;
            return;
        } else {
            sink.settle(source, range.rangeFrom, range.rangeTo);
        }
        range.rangeFrom = number;
        range.rangeTo = number;
    }

    private void flushRange(S source, RangeSink<S> sink) {
        Source range = source;
        long from = range.rangeFrom;
        long to = range.rangeTo;
        range.rangeFrom = 0;
        range.rangeTo = 0;
        sink.settle(source, from, to);
    }

    boolean contains(long tag) {
        return sourceOf(tag) != null;
    }

    /** Returns the source of a delivery, or null if it is not unsettled. */
    @Nullable
    S sourceOf(long tag) {
        if (tag >= firstTag && tag < nextTag) {
            return ringCount > 0 ? sourceAt(tag) : null;
        }
        Straggler<S> straggler = stragglers.get(tag);
        return straggler == null ? null : straggler.source();
    }

    private S take(long tag) {
        int slot = slot(tag);
        S source = sourceAt(tag);
        if (source == null) {
            throw new IllegalStateException("delivery tag " + tag + " is settled");
        }
        sources[slot] = null;
        ringCount--;
        return source;
    }

    private void growOrCompact() {
        if (ringCount <= sources.length / 2) {
            for (; nextTag - firstTag > sources.length / 2; firstTag++) {
                if (sources[slot(firstTag)] != null) {
                    long number = numbers[slot(firstTag)];
                    long tag = firstTag;
                    stragglers.put(tag, new Straggler<>(take(tag), number));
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
        for (long tag = firstTag; tag < nextTag; tag++) {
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
        void onRemoved(long tag, S source, long number);
    }

    @FunctionalInterface
    interface RangeSink<S> {
        /** Called for an inclusive range of one subscription's deliveries. */
        void settle(S source, long from, long to);
    }
}
