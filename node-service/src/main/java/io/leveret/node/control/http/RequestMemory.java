package io.leveret.node.control.http;

import io.leveret.node.runtime.MessagePool;

/** The memory for the body of one request and its response. The request reserves it before the bytes are read. Any thread. */
public record RequestMemory(MessagePool.Share share) {
    /** A body is also there as JSON, as text and as an answer. */
    private static final int COPIES_PER_BODY = 4;

    /**
     * Reserves memory for so many bytes. False when other requests take too much, or this one has ended. A single request
     * may exceed the limit, or it would never be answered.
     */
    public boolean tryReserve(long bytes) {
        return share.acquireOrRefuse(bytes * COPIES_PER_BODY, true);
    }
}
