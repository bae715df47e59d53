package io.leveret.node.mqtt;

import java.util.Arrays;

/** Reports the results of a connection's publishes in publish order, although its queues confirm in any order. Deterministic. The caller must not add while it {@link #isFull}. */
final class PublishResults {
    private static final int MAX_PENDING = 1 << 16;
    private static final int CONFIRMED = 1 << 30;
    private static final int REFUSED = 1 << 29;
    private static final int RESULT_BITS = CONFIRMED | REFUSED;
    private static final int HELD = 1 << 28;
    private static final int VALUE_BITS = HELD - 1;

    private int[] ring = new int[4];
    private long firstTag = 1;
    private long nextTag = 1;

    interface Sink {
        void onResult(int value, boolean isConfirmed);

        /** Called as soon as a held publish has its result. It and all later ones wait for {@link #release}. */
        default void onHeldResult(long tag, int value, boolean isConfirmed) {}
    }

    /** Adds a publish with a value of up to 28 bits for the {@link Sink}, and returns its confirm tag. */
    long add(int value, boolean isHeld) {
        if (nextTag - firstTag == ring.length) {
            // After doubling, each tag maps to its old slot in one of the two halves.
            int length = ring.length;
            ring = Arrays.copyOf(ring, 2 * length);
            System.arraycopy(ring, 0, ring, length, length);
        }
        ring[slot(nextTag)] = value | (isHeld ? HELD : 0);
        return nextTag++;
    }

    void onConfirm(long tag, boolean isMultiple, boolean isConfirmed, Sink sink) {
        for (long current = isMultiple ? firstTag : tag; current <= tag; current++) {
            if ((ring[slot(current)] & RESULT_BITS) == 0) {
                ring[slot(current)] |= isConfirmed ? CONFIRMED : REFUSED;
                if ((ring[slot(current)] & HELD) != 0) {
                    sink.onHeldResult(current, valueOf(current), isConfirmed);
                }
            }
        }
        report(sink);
    }

    void release(long tag, Sink sink) {
        ring[slot(tag)] &= ~HELD;
        report(sink);
    }

    private void report(Sink sink) {
        while (!isEmpty() && (ring[slot(firstTag)] & RESULT_BITS) != 0 && (ring[slot(firstTag)] & HELD) == 0) {
            int entry = ring[slot(firstTag++)];
            sink.onResult(entry & VALUE_BITS, (entry & CONFIRMED) != 0);
        }
    }

    /** Returns the value of a publish that has not been reported yet. */
    int valueOf(long tag) {
        return ring[slot(tag)] & VALUE_BITS;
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
