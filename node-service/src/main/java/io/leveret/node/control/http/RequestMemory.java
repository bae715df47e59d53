package io.leveret.node.control.http;

import io.leveret.node.runtime.HeapShare;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that the bodies of all requests and their answers take at a time. A request reserves it before the
 * bytes are read. Any thread.
 */
public final class RequestMemory {
    /** A body is also there as JSON, as text and as an answer. */
    private static final int COPIES = 4;

    private final long bytesMax;
    private final AtomicLong taken = new AtomicLong();

    /** @param bytesMax for all requests together; a single one may take more when there is no other */
    public RequestMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public static RequestMemory ofThisProcess() {
        return new RequestMemory(HeapShare.REQUESTS.bytes());
    }

    /** The part of one request, which is returned when it closes. */
    public Share share() {
        return new Share();
    }

    public final class Share implements AutoCloseable {
        private long mine;
        private boolean isClosed;

        /** Reserves memory for so many bytes. False when other requests take too much, or this one has ended. */
        public synchronized boolean take(long bytes) {
            long more = bytes * COPIES;
            long all = taken.addAndGet(more);
            boolean isAlone = all == mine + more;
            if (isClosed || (all > bytesMax && !isAlone)) {
                taken.addAndGet(-more);
                return false;
            }
            mine += more;
            return true;
        }

        @Override
        public synchronized void close() {
            isClosed = true;
            taken.addAndGet(-mine);
            mine = 0;
        }
    }
}
