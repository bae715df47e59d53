package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Cuts a large segment's shared body, or else the payload of its only frame, into chunks. A link has one transfer at a
 * time in each direction, so the receiver buffers no more than for a frame that is sent whole. Owned by the link's
 * executor.
 */
final class ChunkedTransfer {
    /** Payloads and bodies up to this size are sent whole, so ordinary batches of events never wait for a transfer. */
    static final int MAX_UNCHUNKED_BYTES = 256 << 10;

    static final int CHUNK_BYTES = 64 << 10;

    private final Segment segment;
    private final ByteBuf content;

    ChunkedTransfer(Segment segment) {
        this.segment = segment;
        byte[] body = segment.body();
        this.content = body == null
                ? segment.bytes().slice(PeerFrame.sizeOf(), segment.payloadBytes())
                : Unpooled.wrappedBuffer(body);
    }

    Segment segment() {
        return segment;
    }

    int remainingBytes() {
        return content.readableBytes();
    }

    /** Returns the next chunk without copying it. The caller must release it. */
    ByteBuf nextChunk() {
        return content.readRetainedSlice(Math.min(CHUNK_BYTES, remainingBytes()));
    }
}
