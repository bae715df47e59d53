package io.leveret.node.bridge;

/**
 * Adapts the prefetch at a remote broker to the message size. AMQP limits the number of messages rather than bytes, so
 * large messages get a smaller prefetch, to avoid overflowing to the disk {@link Spool}. One thread records sizes, and
 * another reads the estimate.
 */
final class AdaptivePrefetch {
    /** The prefetch to use before any message size is known. */
    static final int INITIAL_PREFETCH = 10;

    /**
     * Minimum number of bytes that a bridge may prefetch. With thousands of bridges this exceeds a fair share of the
     * memory, which is acceptable because most of them are idle.
     */
    private static final long MIN_BUDGET_BYTES = 1 << 20;
    /** Minimum factor by which the prefetch must change, because each change requires a new consumer. */
    private static final int MIN_CHANGE_FACTOR = 2;

    private final int maxPrefetch;
    private volatile long estimatedBytes;

    /** @param maxPrefetch the configured prefetch, at least 1 */
    AdaptivePrefetch(int maxPrefetch) {
        this.maxPrefetch = maxPrefetch;
    }

    /** Records the size of a received message. */
    void recordSize(int bytes) {
        long previous = estimatedBytes;
        // The estimate rises immediately for a large message, and decays slowly for small ones.
        estimatedBytes = Math.max(bytes, previous - previous / 32);
    }

    /** Returns the prefetch that fits the byte budget, or the current one if the difference is small. */
    int computePrefetch(int current, long budgetBytes) {
        long ideal = Math.max(
                1, Math.min(maxPrefetch, Math.max(MIN_BUDGET_BYTES, budgetBytes) / Math.max(1, estimatedBytes)));
        boolean isSignificant = ideal >= (long) MIN_CHANGE_FACTOR * current || ideal * MIN_CHANGE_FACTOR <= current;
        return isSignificant ? (int) ideal : current;
    }
}
