package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The frames that a link has sent and its peer may not have received. When the connection breaks, the next one sends
 * them again. All frames of a link form one stream, and a place in it is a count of bytes. The peer reports the place
 * that it has reached, always the end of a frame.
 *
 * <p>Owned by the link's executor. Bound: the windows of all classes, and what the peer receives between two reports.
 */
final class RetransmitBuffer {
    private record SentChunk(long offset, ByteBuf frames) {
        long endOffset() {
            return offset + frames.readableBytes();
        }
    }

    private final ArrayDeque<SentChunk> unacked = new ArrayDeque<>();
    private long ackedOffset;
    private long endOffset;
    private volatile long unacknowledgedBytes;

    /** Keeps the frames. @return the same bytes, for the socket */
    ByteBuf retain(ByteBuf frames) {
        SentChunk chunk = new SentChunk(endOffset, frames);
        unacked.add(chunk);
        endOffset = chunk.endOffset();
        unacknowledgedBytes = endOffset - ackedOffset;
        return frames.retainedDuplicate();
    }

    /** The peer has received everything before this place. @return false if that is impossible */
    boolean acknowledge(long offset) {
        if (offset < ackedOffset || offset > endOffset) {
            return false;
        }
        ackedOffset = offset;
        unacknowledgedBytes = endOffset - ackedOffset;
        while (!unacked.isEmpty() && unacked.element().endOffset() <= offset) {
            unacked.remove().frames().release();
        }
        return true;
    }

    /** Passes on everything that the peer has not received, in order. */
    void resend(Consumer<ByteBuf> writer) {
        for (SentChunk chunk : unacked) {
            int ackedBytes = (int) Math.max(0, ackedOffset - chunk.offset());
            ByteBuf frames = chunk.frames();
            writer.accept(frames.retainedSlice(frames.readerIndex() + ackedBytes, frames.readableBytes() - ackedBytes));
        }
    }

    /** May be called from any thread. */
    long unacknowledgedBytes() {
        return unacknowledgedBytes;
    }

    /** The link has ended. */
    void clear() {
        unacked.forEach(chunk -> chunk.frames().release());
        unacked.clear();
    }
}
