package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The message bodies that both ends of a link cache, so that a body which is routed to many queues is sent once. A
 * {@link PeerFrame#BODY} frame selects the body of the frames that follow, and carries it unless the receiver has it. The
 * sender decides what is evicted, oldest first.
 *
 * <p>Owned by the link's executor. Bound: in each direction {@code maxBytes} and one body.
 */
final class SharedBodies {
    private static final int HEADER_BYTES = 2 * Long.BYTES;

    private final long maxBytes;
    private final BodyInterner interner;

    private final Map<byte[], Long> sentIds = new IdentityHashMap<>();
    private final ArrayDeque<byte[]> sentBodies = new ArrayDeque<>();
    private long sentBytes;
    private long nextId;
    private byte @Nullable [] lastSelected;
    private boolean wasRecentlyUsed;

    private final TreeMap<Long, byte[]> receivedBodies = new TreeMap<>();
    private byte @Nullable [] selected;
    private int unreleasedBytes;

    SharedBodies(long maxBytes, BodyInterner interner) {
        this.maxBytes = maxBytes;
        this.interner = interner;
    }

    /** Writes a BODY frame. */
    @FunctionalInterface
    interface FrameWriter {
        void write(ByteBuffer... payload);
    }

    /** Selects the body for the next frames. @return the bytes of it that were sent, which take credit */
    int select(byte[] body, FrameWriter writer) {
        wasRecentlyUsed = true;
        if (body == lastSelected) {
            return 0;
        }
        lastSelected = body;
        Long id = sentIds.get(body);
        if (id != null) {
            writer.write(encodeHeader(id));
            return 0;
        }
        interner.add(body);
        sentIds.put(body, nextId++);
        sentBodies.add(body);
        sentBytes += body.length;
        // A large body must survive the small ones that are sent between its frames.
        while (sentBytes - Math.max(sentBodies.element().length, body.length) > maxBytes) {
            byte[] oldest = sentBodies.remove();
            sentIds.remove(oldest);
            sentBytes -= oldest.length;
        }
        writer.write(encodeHeader(nextId - 1), ByteBuffer.wrap(body));
        return body.length;
    }

    /** Empties both caches if no body was selected since the last call. @return whether bodies are still cached */
    boolean expire(FrameWriter writer) {
        if (wasRecentlyUsed) {
            wasRecentlyUsed = false;
            return true;
        }
        clearSent();
        writer.write(encodeHeader(nextId));
        return false;
    }

    private ByteBuffer encodeHeader(long id) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .putLong(nextId - sentBodies.size())
                .putLong(id)
                .flip();
    }

    /** Handles a BODY frame. @return false if the frame is malformed */
    boolean onBodyFrame(ByteBuffer payload) {
        if (payload.remaining() < HEADER_BYTES) {
            return false;
        }
        receivedBodies.headMap(payload.getLong()).clear();
        long id = payload.getLong();
        if (payload.hasRemaining()) {
            receivedBodies.put(id, interner.intern(payload));
            unreleasedBytes = payload.remaining();
        }
        selected = receivedBodies.get(id);
        return true;
    }

    /** The body that the peer has selected. @throws IllegalArgumentException if there is none */
    byte[] selected() {
        if (selected == null) {
            throw new IllegalArgumentException("no shared body is selected");
        }
        return selected;
    }

    /** Returns the size of a body that has just arrived, once, so that its first frame carries its credit. */
    int takeCredit() {
        int bytes = unreleasedBytes;
        unreleasedBytes = 0;
        return bytes;
    }

    /** The link has ended. */
    void clear() {
        clearSent();
        receivedBodies.clear();
        selected = null;
    }

    private void clearSent() {
        sentIds.clear();
        sentBodies.clear();
        sentBytes = 0;
        lastSelected = null;
    }
}
