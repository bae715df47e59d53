package io.leveret.node.cluster.peer;

/**
 * An allowance for {@link TrafficClass#CLIENT} frames beyond the full window. Publishes do not wait for the window, and
 * could otherwise keep it full. A fraction of the peer's credit refills each reserve, so the window still drains.
 */
public enum Reserve {
    /** For senders with little to send. */
    SPARSE,
    /** For all others, and for consumers that find the first one empty. */
    BULK;

    static final int MAX_BYTES = 1 << 20;
    static final int CREDIT_BYTES_PER_BYTE = 4;

    public static Reserve of(boolean isSparse) {
        return isSparse ? SPARSE : BULK;
    }
}
