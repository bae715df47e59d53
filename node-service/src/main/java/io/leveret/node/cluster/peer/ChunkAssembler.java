package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the peer's {@link ChunkedTransfer}, which may span connections. Owned by the link's executor.
 * Deterministic. Holds at most {@link PeerTransport#MAX_PAYLOAD_BYTES}.
 */
final class ChunkAssembler {
    private @Nullable ByteBuffer content;

    /** Adds the payload of a CHUNK frame. Returns false if it is malformed or does not continue the transfer. */
    boolean add(ByteBuffer payload) {
        if (payload.remaining() <= Integer.BYTES) {
            return false;
        }
        int remainingBytes = payload.getInt();
        if (remainingBytes < payload.remaining() || remainingBytes > PeerTransport.MAX_PAYLOAD_BYTES) {
            return false;
        }
        if (content == null) {
            content = ByteBuffer.allocate(remainingBytes);
        }
        if (content.remaining() != remainingBytes) {
            return false;
        }
        content.put(payload);
        return true;
    }

    /** Ends the transfer. Returns its content, or null if that is incomplete. */
    @Nullable
    ByteBuffer finish() {
        ByteBuffer result = content;
        content = null;
        return result == null || result.hasRemaining() ? null : result.flip();
    }

    void clear() {
        content = null;
    }
}
