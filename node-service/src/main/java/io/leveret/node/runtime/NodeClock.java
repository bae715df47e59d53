package io.leveret.node.runtime;

/**
 * A node's monotonic clock and wall clock. A wall clock that is ahead expires messages early. The routing lease relies
 * on the rate of the monotonic clock: if that stands still, the node may route with outdated bindings.
 */
public interface NodeClock {
    /** Monotonic time in nanoseconds, for timeouts. */
    long nanoTime();

    /** Wall-clock time in milliseconds since 1970, for display and for the expiry of messages. */
    long currentTimeMillis();
}
