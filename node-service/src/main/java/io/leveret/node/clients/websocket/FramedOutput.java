package io.leveret.node.clients.websocket;

import io.leveret.node.clients.SendBuffer;
import io.netty.buffer.ByteBuf;

/** Writes a protocol's frames to a {@link SendBuffer}, with the transport's {@link Framing}. Buffers end on WebSocket fragment boundaries, so that a pong can be sent between any two. Used on the connection's event loop. */
public class FramedOutput {
    protected static final byte[] NO_BYTES = new byte[0];

    private static final int CHUNK_BYTES = 64 << 10;

    private final SendBuffer out;
    private final Framing framing;
    private long sentFrames;
    private boolean isClosed;

    protected FramedOutput(SendBuffer out, Framing framing) {
        this.out = out;
        this.framing = framing;
    }

    public final long sentFrames() {
        return sentFrames;
    }

    public final boolean isClosed() {
        return isClosed;
    }

    /** Sends one frame, unless the output is closed. A large body is copied only as the socket accepts it. */
    protected final void sendFrame(byte[] header, byte[] body, byte[] trailer) {
        if (isClosed) {
            return;
        }
        if (body.length < SendBuffer.LARGE_BODY_BYTES) {
            int bytes = header.length + body.length + trailer.length;
            ByteBuf target = out.openBuffer(Framing.MAX_HEADER_BYTES + bytes);
            framing.writeHeader(target, framing.opcode(body), bytes, true);
            target.writeBytes(header).writeBytes(body).writeBytes(trailer);
        } else {
            ByteBuf target = out.openBuffer();
            framing.writeHeader(target, framing.opcode(body), header.length, false);
            target.writeBytes(header);
            out.streamBody(body.length, (buffer, offset) -> writeChunk(buffer, body, offset, trailer));
        }
        sentFrames++;
        out.onFrameWritten();
    }

    private int writeChunk(ByteBuf target, byte[] body, int offset, byte[] trailer) {
        int length = Math.min(CHUNK_BYTES, body.length - offset);
        boolean isLast = offset + length == body.length;
        framing.writeHeader(target, Framing.CONTINUATION_OPCODE, isLast ? length + trailer.length : length, isLast);
        target.writeBytes(body, offset, length).writeBytes(trailer, 0, isLast ? trailer.length : 0);
        return offset + length;
    }

    /** Flushes the remaining output, and then closes the stream. */
    public final void close() {
        if (!isClosed) {
            isClosed = true;
            framing.writeClose(out.openBuffer());
            out.shutDownWhenSent();
        }
    }

    /** Discards pending output after the socket has closed. */
    public final void discard() {
        isClosed = true;
        out.discard();
    }
}
