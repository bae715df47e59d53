package io.leveret.node.cluster.peer;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Deduplicates large message bodies that arrive over different inter-node links. A message routed to many queues
 * arrives from each node that leads one of them, and is even replicated back to the publisher's node.
 *
 * <p>Thread-safe. Holds only weak references to the last {@link #SLOTS} bodies.
 */
final class BodyInterner {
    private static final int SLOTS = 16;
    private static final int MIN_BYTES = 64 << 10;

    private final AtomicReferenceArray<WeakReference<byte[]>> recent = new AtomicReferenceArray<>(SLOTS);
    private final AtomicInteger nextSlot = new AtomicInteger();

    void add(byte[] body) {
        if (body.length >= MIN_BYTES) {
            recent.set(Math.floorMod(nextSlot.getAndIncrement(), SLOTS), new WeakReference<>(body));
        }
    }

    /** Returns a cached array equal to the buffer's remaining bytes, or else a new copy. The position is unchanged. */
    byte[] intern(ByteBuffer bytes) {
        int length = bytes.remaining();
        for (int i = 0; i < SLOTS && length >= MIN_BYTES; i++) {
            WeakReference<byte[]> slot = recent.get(i);
            byte[] cached = slot == null ? null : slot.get();
            if (cached != null && bytes.equals(ByteBuffer.wrap(cached))) {
                return cached;
            }
        }
        byte[] copy = new byte[length];
        bytes.get(bytes.position(), copy);
        add(copy);
        return copy;
    }
}
