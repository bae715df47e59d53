package io.leveret.node.bridge;

/**
 * Chooses how many messages another broker may send before they are acknowledged. AMQP counts messages, so large ones
 * come with a smaller prefetch, and need not wait in the {@link Spool}. One thread adds sizes, another one reads.
 */
final class AdaptivePrefetch {
    /** Before any size is known. */
    static final int FIRST = 10;

    /** Most of thousands of bridges are idle, so the busy ones get more than their part. */
    private static final long BYTES_MIN = 1 << 20;
    /** A change takes a new consumer, so small ones are not worth it. */
    private static final int WORTH = 2;

    private final int most;
    private volatile long average;

    /** @param most what the bridge asks for, at least 1 */
    AdaptivePrefetch(int most) {
        this.most = most;
    }

    /** A message has come. */
    void seen(int bytes) {
        long last = average;
        // A large message counts at once, small ones after a while.
        average = Math.max(bytes, last - last / 32);
    }

    /** The prefetch with which the messages so far take these bytes; the current one unless that is far from it. */
    int fitting(int current, long bytes) {
        long fitting = Math.max(1, Math.min(most, Math.max(BYTES_MIN, bytes) / Math.max(1, average)));
        boolean isWorth = fitting >= (long) WORTH * current || fitting * WORTH <= current;
        return isWorth ? (int) fitting : current;
    }
}
