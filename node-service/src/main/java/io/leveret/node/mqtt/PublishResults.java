package io.leveret.node.mqtt;

import java.util.Arrays;

/** Reports the results of a connection's publishes in publish order, although its queues confirm in any order. Deterministic. The caller must not add while it {@link #isFull}. */
final class PublishResults {
    private static final int MAX_PENDING = 1 << 16;
    private static final int CONFIRMED = 1 << 30;
    private static final int REFUSED = 1 << 29;
    private static final int RESULT_BITS = CONFIRMED | REFUSED;

    private int[] ring = new int[4];
    private long firstTag = 1;
    private long nextTag = 1;

    interface Sink {
        void onResult(int value, boolean isConfirmed);
    }

    /** Adds the publish with the next confirm tag, and a value of up to 29 bits for the {@link Sink}. */
    void add(int value) {
        if (nextTag - firstTag == ring.length) {
            // After doubling, each tag maps to its old slot in one of the two halves.
            int length = ring.length;
            ring = Arrays.copyOf(ring, 2 * length);
            System.arraycopy(ring, 0, ring, length, length);
        }
        ring[slot(nextTag++)] = value;
    }

    void onConfirm(long tag, boolean isMultiple, boolean isConfirmed, Sink sink) {
        for (long current = isMultiple ? firstTag : tag; current <= tag; current++) {
            if ((ring[slot(current)] & RESULT_BITS) == 0) {
                ring[slot(current)] |= isConfirmed ? CONFIRMED : REFUSED;
            }
        }
        while (!isEmpty() && (ring[slot(firstTag)] & RESULT_BITS) != 0) {
            int entry = ring[slot(firstTag++)];
            sink.onResult(entry & ~RESULT_BITS, (entry & CONFIRMED) != 0);
        }
    }

    boolean isEmpty() {
        return firstTag == nextTag;
    }

    boolean isFull() {
        return nextTag - firstTag >= MAX_PENDING;
    }

    private int slot(long tag) {
        return (int) tag & (ring.length - 1);
    }
}
