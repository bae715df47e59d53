package io.leveret.node.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A bounded buffer of the most recent items of a stream, with sequence numbers from 0. Writers never wait: a slow
 * reader is instead given the number of items it missed. The CLI polls it, so a stuck reader holds no thread, and needs
 * neither a log file nor a majority. Thread-safe. The items' total weight is at most {@code maxWeight}.
 */
public final class RecentItems<T> {
    private final long maxWeight;
    private final ToLongFunction<T> weigher;
    private final ArrayDeque<T> items = new ArrayDeque<>();
    private long totalWeight;
    private long nextSequence;

    public RecentItems(long maxWeight, ToLongFunction<T> weigher) {
        this.maxWeight = maxWeight;
        this.weigher = weigher;
    }

    /** The items read, how many of the requested items were already evicted, and the next sequence number. */
    public record Slice<T>(List<T> items, long missed, long next) {}

    /** Adds an item, and drops the oldest ones that no longer fit. */
    public synchronized void add(T item) {
        items.addLast(item);
        nextSequence++;
        totalWeight += weigher.applyAsLong(item);
        while (totalWeight > maxWeight) {
            totalWeight -= weigher.applyAsLong(items.removeFirst());
        }
    }

    /** Returns the items from the given sequence number onwards. */
    public synchronized Slice<T> readFrom(long sequence) {
        long first = nextSequence - items.size();
        return new Slice<>(
                items.stream().skip(Math.max(0, sequence - first)).toList(),
                Math.max(0, first - sequence),
                nextSequence);
    }

    public synchronized Slice<T> readLast(long count) {
        return readFrom(Math.max(0, nextSequence - count));
    }
}
