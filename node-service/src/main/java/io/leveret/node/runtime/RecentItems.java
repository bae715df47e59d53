package io.leveret.node.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The newest items of a stream, numbered from 0, for readers that come and go. A writer never waits for a slow reader:
 * that reader learns how much it has missed. Any thread. Bound: the sum of the items' weights.
 */
public final class RecentItems<T> {
    private final long weightMax;
    private final ToLongFunction<T> weigher;
    private final ArrayDeque<T> items = new ArrayDeque<>();
    private long weight;
    private long next;

    public RecentItems(long weightMax, ToLongFunction<T> weigher) {
        this.weightMax = weightMax;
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
        next++;
        weight += weigher.applyAsLong(item);
        while (weight > weightMax) {
            weight -= weigher.applyAsLong(items.removeFirst());
        }
    }

    /** The items from this number on. */
    public synchronized Slice<T> from(long number) {
        long first = next - items.size();
        return new Slice<>(
                items.stream().skip(Math.max(0, number - first)).toList(), Math.max(0, first - number), next);
    }

    /** At most so many of the newest items. */
    public synchronized Slice<T> last(long count) {
        return from(Math.max(0, next - count));
    }
}
