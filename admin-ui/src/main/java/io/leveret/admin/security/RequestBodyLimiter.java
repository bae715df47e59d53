package io.leveret.admin.security;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the total memory used by concurrent request bodies to half of the heap. A request reserves memory after
 * authentication, and before its body is read. Thread-safe.
 */
public final class RequestBodyLimiter {
    /** A body up to this size needs no reservation. A login form is far smaller. */
    public static final int SMALL_BODY_BYTES = 16 << 10;

    /** Estimated number of copies of a body in memory: as bytes, as text, parsed, and as the request to a node. */
    private static final int COPY_FACTOR = 8;
    /** Ratio of parsed size to text size for JSON that consists of many small values. */
    private static final int PARSE_FACTOR = 30;
    /** Maximum memory needed for a parsed body, given the limit on the number of JSON values. */
    private static final long MAX_PARSED_BYTES = 100 << 20;

    private static final int KIB = 1024;

    private final long heapBytes;
    private final Duration acquireTimeout;
    private final int totalKib;
    private final Semaphore freeKib;

    /** Creates a limiter. A request waits up to {@code acquireTimeout} for other requests to release memory. */
    public RequestBodyLimiter(long heapBytes, Duration acquireTimeout) {
        this.heapBytes = heapBytes;
        this.acquireTimeout = acquireTimeout;
        this.totalKib = (int) Math.min(Integer.MAX_VALUE, heapBytes / 2 / KIB);
        this.freeKib = new Semaphore(totalKib, true);
    }

    /** Returns the size of the largest body that fits in the heap if no other is being read. */
    public long maxBodyBytes() {
        return heapBytes / COPY_FACTOR;
    }

    /** Creates an empty reservation for one request. Closing it releases the memory. */
    public Reservation newReservation() {
        return new Reservation();
    }

    /** Thrown when a body is refused without being read. The message is intended for the client. */
    public static final class RefusedException extends RuntimeException {
        private final int status;

        RefusedException(int status, String reason) {
            super(reason);
            this.status = status;
        }

        public int status() {
            return status;
        }
    }

    /** The memory reserved by one request. Not thread-safe. */
    public final class Reservation implements AutoCloseable {
        private int reservedKib;

        /** Reserves memory for a large body. Idempotent. Throws if the body is too large, or the wait times out. */
        public void reserve(long bytes) {
            if (bytes <= SMALL_BODY_BYTES || reservedKib > 0) {
                return;
            }
            if (bytes > maxBodyBytes()) {
                throw new RefusedException(
                        413,
                        "the request body needs an admin with a heap of " + ((bytes * COPY_FACTOR) >> 20)
                                + " MiB, and this one has " + (heapBytes >> 20)
                                + ". Send it in parts, or raise -Xmx in LEVERET_ADMIN_JAVA_OPTS");
            }
            int kib = (int)
                    Math.min(totalKib, (bytes * COPY_FACTOR + Math.min(bytes * PARSE_FACTOR, MAX_PARSED_BYTES)) / KIB);
            if (!acquire(kib)) {
                throw new RefusedException(503, "too many large requests are in progress. Try again later");
            }
            reservedKib = kib;
        }

        private boolean acquire(int kib) {
            try {
                return freeKib.tryAcquire(kib, acquireTimeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        @Override
        public void close() {
            freeKib.release(reservedKib);
            reservedKib = 0;
        }
    }
}
