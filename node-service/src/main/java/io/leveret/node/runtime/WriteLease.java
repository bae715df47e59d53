package io.leveret.node.runtime;

import java.io.IOException;

/**
 * A time-limited permission to write to a data directory. Another process may take over the directory once it expires,
 * so writers must check it. Thread-safe.
 */
public interface WriteLease {
    /** Must be called before a write. Throws if this process may no longer write. Does no disk I/O. */
    void checkWrite() throws IOException;

    /**
     * Must be called after an fsync, before the data is reported as durable. Throws if another process may have taken
     * over the directory. Otherwise, any process that takes over later will find the data.
     */
    void checkDurable() throws IOException;

    /**
     * Renews the lease if due, and returns the nanoseconds until the next renewal. After the first call, the lease
     * expires unless the calls continue. Called by the thread that fsyncs, so that a stalled disk lets it expire.
     */
    long renew();
}
