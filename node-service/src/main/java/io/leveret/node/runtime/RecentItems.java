package io.leveret.node.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The newest items of a stream, numbered from 0, for readers that come and go. A writer never waits for a slow reader:
 * that reader learns how much it has missed. Any thread. Bound: the sum of the items' weights.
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

    /**
     * Items up to the newest one.
     *
     * @param missed how many of the wanted items are not kept any more
     * @param next the number of the item that comes after these
     */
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

    /** The items from this number on. */
    public synchronized Slice<T> readFrom(long sequence) {
        long firstSequence = nextSequence - items.size();
        return new Slice<>(
                items.stream().skip(Math.max(0, sequence - firstSequence)).toList(),
                Math.max(0, firstSequence - sequence),
                nextSequence);
    }

    /** At most so many of the newest items. */
    public synchronized Slice<T> readLast(long count) {
        return readFrom(Math.max(0, nextSequence - count));
    }
}
