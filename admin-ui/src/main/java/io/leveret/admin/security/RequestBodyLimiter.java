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
    public static final int SMALL_BYTES = 16 << 10;

    /** A body is there as bytes, as text, as values, and as the request to a node. Some of these are built by doubling. */
    private static final int COPIES = 8;
    /** Many small JSON values take this multiple of their text. */
    private static final int VALUE_GROWTH = 30;
    /** The number of values in a body is limited. */
    private static final long VALUES_BYTES_MAX = 100 << 20;

    private static final int KIB = 1024;

    private final long heapBytes;
    private final Duration patience;
    private final int allKib;
    private final Semaphore freeKib;

    /** @param patience how long a request waits for others to end */
    public RequestBodyLimiter(long heapBytes, Duration patience) {
        this.heapBytes = heapBytes;
        this.patience = patience;
        this.allKib = (int) Math.min(Integer.MAX_VALUE, heapBytes / 2 / KIB);
        this.freeKib = new Semaphore(allKib, true);
    }

    /** The largest body that fits into the heap, when no other is read beside it. */
    public long bodyBytesMax() {
        return heapBytes / COPIES;
    }

    /** The part of one request, which is returned when it closes. */
    public Reservation share() {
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
        private int kib;

        /** Reserves memory for the body, unless it is small or has its memory. @throws RefusedException if there is none */
        public void take(long bytes) {
            if (bytes <= SMALL_BYTES || kib > 0) {
                return;
            }
            if (bytes > bodyBytesMax()) {
                throw new RefusedException(
                        413,
                        "the request body needs an admin with a heap of " + ((bytes * COPIES) >> 20)
                                + " MiB, and this one has " + (heapBytes >> 20)
                                + ". Send it in parts, or raise -Xmx in LEVERET_ADMIN_JAVA_OPTS");
            }
            int wanted =
                    (int) Math.min(allKib, (bytes * COPIES + Math.min(bytes * VALUE_GROWTH, VALUES_BYTES_MAX)) / KIB);
            if (!acquire(wanted)) {
                throw new RefusedException(503, "too many large requests are in progress. Try again later");
            }
            kib = wanted;
        }

        private boolean acquire(int wanted) {
            try {
                return freeKib.tryAcquire(wanted, patience.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        @Override
        public void close() {
            freeKib.release(kib);
            kib = 0;
        }
    }
}
