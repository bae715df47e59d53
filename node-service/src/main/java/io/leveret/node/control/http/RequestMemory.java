package io.leveret.node.control.http;

import io.leveret.node.runtime.MessagePool;

/** The memory reservation for one request's body and response, taken before the bytes are read. Thread-safe. */
public record RequestMemory(MessagePool.Share share) {
    /** Accounts for the copies of a body: raw bytes, JSON tree, strings and response. */
    private static final int COPIES_PER_BODY = 4;

    /**
     * Reserves memory for the given number of bytes. Returns false if other requests use too much, or this request has
     * ended. A single request may exceed the limit, because it could otherwise never be served.
     */
    public boolean tryReserve(long bytes) {
        return share.acquireOrRefuse(bytes * COPIES_PER_BODY, true);
    }
}
