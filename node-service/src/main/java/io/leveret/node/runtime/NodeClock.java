package io.leveret.node.runtime;

/** A node's monotonic clock and wall clock. An incorrect clock never causes message loss. */
public interface NodeClock {
    /** Monotonic time in nanoseconds, for timeouts. */
    long nanoTime();

    /** Wall-clock time in milliseconds since 1970, for display and for the expiry of messages. */
    long currentTimeMillis();
}
