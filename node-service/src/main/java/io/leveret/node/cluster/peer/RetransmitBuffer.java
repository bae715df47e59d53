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
    private record SentChunk(long place, ByteBuf frames) {
        long end() {
            return place + frames.readableBytes();
        }
    }

    private final ArrayDeque<SentChunk> kept = new ArrayDeque<>();
    private long reached;
    private long end;
    private volatile long unacknowledgedBytes;

    /** Keeps the frames. @return the same bytes, for the socket */
    ByteBuf keep(ByteBuf frames) {
        SentChunk sent = new SentChunk(end, frames);
        kept.add(sent);
        end = sent.end();
        unacknowledgedBytes = end - reached;
        return frames.retainedDuplicate();
    }

    /** The peer has received everything before this place. @return false if that is impossible */
    boolean received(long place) {
        if (place < reached || place > end) {
            return false;
        }
        reached = place;
        unacknowledgedBytes = end - reached;
        while (!kept.isEmpty() && kept.element().end() <= place) {
            kept.remove().frames().release();
        }
        return true;
    }

    /** Passes on everything that the peer has not received, in order. */
    void again(Consumer<ByteBuf> socket) {
        for (SentChunk each : kept) {
            int received = (int) Math.max(0, reached - each.place());
            ByteBuf frames = each.frames();
            socket.accept(frames.retainedSlice(frames.readerIndex() + received, frames.readableBytes() - received));
        }
    }

    /** May be called from any thread. */
    long unacknowledgedBytes() {
        return unacknowledgedBytes;
    }

    /** The link has ended. */
    void clear() {
        kept.forEach(each -> each.frames().release());
        kept.clear();
    }
}
