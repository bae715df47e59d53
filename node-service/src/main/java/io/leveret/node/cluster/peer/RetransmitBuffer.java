package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Retains sent frames until the peer acknowledges them, so that they can be resent over the next connection. A link's
 * frames form one stream, in which a position is a byte offset. The peer acknowledges the offset that it has reached,
 * which is always a frame boundary.
 *
 * <p>Owned by the link's executor. Holds at most the flow-control windows of all traffic classes, plus what the peer
 * receives between two acks.
 */
final class RetransmitBuffer {
    private record SentBuffer(long offset, ByteBuf frames) {
        long endOffset() {
            return offset + frames.readableBytes();
        }
    }

    private final ArrayDeque<SentBuffer> unacked = new ArrayDeque<>();
    private long ackedOffset;
    private long endOffset;
    private volatile long unacknowledgedBytes;

    /** Retains the frames, and returns a duplicate to write to the socket. */
    ByteBuf retain(ByteBuf frames) {
        SentBuffer buffer = new SentBuffer(endOffset, frames);
        unacked.add(buffer);
        endOffset = buffer.endOffset();
        unacknowledgedBytes = endOffset - ackedOffset;
        return frames.retainedDuplicate();
    }

    long endOffset() {
        return endOffset;
    }

    /** Releases everything before the acknowledged offset. Returns false if the offset is out of range. */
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

    /** Resends all unacknowledged frames, in order. */
    void resend(Consumer<ByteBuf> writer) {
        for (SentBuffer buffer : unacked) {
            int ackedBytes = (int) Math.max(0, ackedOffset - buffer.offset());
            ByteBuf frames = buffer.frames();
            writer.accept(frames.retainedSlice(frames.readerIndex() + ackedBytes, frames.readableBytes() - ackedBytes));
        }
    }

    /** Returns the number of retained bytes that the peer has not acknowledged. May be called from any thread. */
    long unacknowledgedBytes() {
        return unacknowledgedBytes;
    }

    /** Releases all frames. Called when the link closes. */
    void clear() {
        unacked.forEach(buffer -> buffer.frames().release());
        unacked.clear();
    }
}
