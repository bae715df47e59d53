package io.leveret.node.runtime;

import java.io.IOException;

/**
 * A time-limited permission to write to a data directory. Another process may take over the directory once it expires,
 * so writers must check it. Thread-safe.
 */
public interface WriteLease {
    /**
     * Must be called before a write. Does no disk I/O.
     *
     * @throws IOException if this process may no longer write
     */
    void checkWrite() throws IOException;

    /**
     * Must be called after an fsync, before the data is reported as durable. If it returns, any process that takes over
     * the directory will find the data.
     *
     * @throws IOException if another process may have taken over the directory
     */
    void checkDurable() throws IOException;

    /**
     * Renews the lease if a renewal is due. After the first call, the lease expires unless the caller keeps calling.
     * The thread that fsyncs the data calls this, so that a stalled disk lets the lease expire.
     *
     * @return nanoseconds until the next renewal is due
     */
    long renew();
}
