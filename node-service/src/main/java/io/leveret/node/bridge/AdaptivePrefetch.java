package io.leveret.node.bridge;

/**
 * Chooses how many messages another broker may send before they are acknowledged. AMQP counts messages, so large ones
 * come with a smaller prefetch, and need not wait in the {@link Spool}. One thread adds sizes, another one reads.
 */
final class AdaptivePrefetch {
    /** Before any size is known. */
    static final int INITIAL_PREFETCH = 10;

    /** Most of thousands of bridges are idle, so the busy ones get more than their part. */
    private static final long MIN_BUDGET_BYTES = 1 << 20;
    /** A change takes a new consumer, so small ones are not worth it. */
    private static final int MIN_CHANGE_FACTOR = 2;

    private final int maxPrefetch;
    private volatile long estimatedBytes;

    /** @param maxPrefetch what the bridge asks for, at least 1 */
    AdaptivePrefetch(int maxPrefetch) {
        this.maxPrefetch = maxPrefetch;
    }

    /** A message has come. */
    void recordSize(int bytes) {
        long previous = estimatedBytes;
        // A large message counts at once, small ones after a while.
        estimatedBytes = Math.max(bytes, previous - previous / 32);
    }

    /** The prefetch with which the messages so far take these bytes; the current one unless that is far from it. */
    int computePrefetch(int current, long budgetBytes) {
        long ideal = Math.max(
                1, Math.min(maxPrefetch, Math.max(MIN_BUDGET_BYTES, budgetBytes) / Math.max(1, estimatedBytes)));
        boolean isSignificant = ideal >= (long) MIN_CHANGE_FACTOR * current || ideal * MIN_CHANGE_FACTOR <= current;
        return isSignificant ? (int) ideal : current;
    }
}
