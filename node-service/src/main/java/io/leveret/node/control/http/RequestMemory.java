package io.leveret.node.control.http;

import io.leveret.node.runtime.MessagePool;

/** Reserves memory for one HTTP request's body and response before the bytes are read. Thread-safe. */
public record RequestMemory(MessagePool.Share share) {
    /** Multiplier for reservations. A body is held in memory as raw bytes, a JSON tree, strings and the response. */
    private static final int COPIES_PER_BODY = 4;

    /**
     * Reserves memory for the given number of bytes. Returns false if other requests use too much, or this request has
     * ended. A single request may exceed the limit, because it could otherwise never be served.
     */
    public boolean tryReserve(long bytes) {
        return share.acquireOrRefuse(bytes * COPIES_PER_BODY, true);
    }
}
