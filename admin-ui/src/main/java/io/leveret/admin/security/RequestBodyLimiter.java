package io.leveret.admin.security;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory that the bodies of all requests take at a time, to half of the heap. A request reserves its part after
 * its login was checked, and before its body is read. Any thread.
 */
public final class RequestBodyLimiter {
    /** A body up to this size needs no reservation. A login form is far smaller. */
    public static final int SMALL_BODY_BYTES = 16 << 10;

    /** A body is there as bytes, as text, as values, and as the request to a node. Some of these are built by doubling. */
    private static final int COPY_FACTOR = 8;
    /** Many small JSON values take this multiple of their text. */
    private static final int PARSE_EXPANSION_FACTOR = 30;
    /** The number of values in a body is limited. */
    private static final long MAX_PARSED_BYTES = 100 << 20;

    private static final int KIB = 1024;

    private final long heapBytes;
    private final Duration acquireTimeout;
    private final int totalKib;
    private final Semaphore freeKib;

    /** @param acquireTimeout how long a request waits for others to end */
    public RequestBodyLimiter(long heapBytes, Duration acquireTimeout) {
        this.heapBytes = heapBytes;
        this.acquireTimeout = acquireTimeout;
        this.totalKib = (int) Math.min(Integer.MAX_VALUE, heapBytes / 2 / KIB);
        this.freeKib = new Semaphore(totalKib, true);
    }

    /** The largest body that fits into the heap, when no other is read beside it. */
    public long maxBodyBytes() {
        return heapBytes / COPY_FACTOR;
    }

    /** The part of one request, which is returned when it closes. */
    public Reservation newReservation() {
        return new Reservation();
    }

    /** A body that is not read. The message is for the client. */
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

    /** One thread. */
    public final class Reservation implements AutoCloseable {
        private int reservedKib;

        /** Reserves memory for the body, unless it is small or has its memory. @throws RefusedException if there is none */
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
            int requiredKib = (int) Math.min(
                    totalKib, (bytes * COPY_FACTOR + Math.min(bytes * PARSE_EXPANSION_FACTOR, MAX_PARSED_BYTES)) / KIB);
            if (!acquire(requiredKib)) {
                throw new RefusedException(503, "too many large requests are in progress. Try again later");
            }
            reservedKib = requiredKib;
        }

        private boolean acquire(int requiredKib) {
            try {
                return freeKib.tryAcquire(requiredKib, acquireTimeout.toNanos(), TimeUnit.NANOSECONDS);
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
