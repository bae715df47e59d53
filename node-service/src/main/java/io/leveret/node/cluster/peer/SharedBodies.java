package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches message bodies at both ends of a link, so that a body routed to many queues is sent only once. A
 * {@link PeerFrame#BODY} frame selects the body for the frames that follow, and carries it unless the receiver has it
 * cached. The sender controls eviction, oldest first.
 *
 * <p>Owned by the link's executor. Holds at most {@code maxBytes} plus one body in each direction.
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

    @FunctionalInterface
    interface FrameWriter {
        void write(ByteBuffer... payload);
    }

    boolean isCachedByPeer(byte[] body) {
        return sentIds.containsKey(body);
    }

    /** Makes this the body of the following frames, and sends it unless the peer has it. Returns the bytes sent. */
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
        // Allow one body beyond the limit, so that small bodies do not evict a large one that is still in use.
        while (sentBytes - Math.max(sentBodies.element().length, body.length) > maxBytes) {
            byte[] oldest = sentBodies.remove();
            sentIds.remove(oldest);
            sentBytes -= oldest.length;
        }
        writer.write(encodeHeader(nextId - 1), ByteBuffer.wrap(body));
        return body.length;
    }

    /** Clears the cache at both ends if it was unused since the last call. Returns whether bodies remain cached. */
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

    /** Handles a BODY frame. Returns false if the frame is malformed. */
    boolean onBodyFrame(ByteBuffer payload) {
        return onBodyFrame(payload, payload);
    }

    /** Reads a BODY frame's header, and then takes the remaining bytes of {@code body}, if any, as the new body. */
    boolean onBodyFrame(ByteBuffer header, ByteBuffer body) {
        if (header.remaining() < HEADER_BYTES) {
            return false;
        }
        receivedBodies.headMap(header.getLong()).clear();
        long id = header.getLong();
        if (body.hasRemaining()) {
            receivedBodies.put(id, interner.intern(body));
            unreleasedBytes = body.remaining();
        }
        selected = receivedBodies.get(id);
        return true;
    }

    /** Returns the body that the peer has selected. @throws IllegalArgumentException if there is none */
    byte[] selected() {
        if (selected == null) {
            throw new IllegalArgumentException("no shared body is selected");
        }
        return selected;
    }

    /** Returns the size of a newly arrived body once, so that only its first frame counts it for flow control. */
    int takeCredit() {
        int bytes = unreleasedBytes;
        unreleasedBytes = 0;
        return bytes;
    }

    /** Empties the caches. Called when the link closes. */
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
