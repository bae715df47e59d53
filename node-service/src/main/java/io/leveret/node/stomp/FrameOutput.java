package io.leveret.node.stomp;

import io.leveret.node.clients.SendBuffer;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * Encodes one connection's frames into its {@link SendBuffer}. Buffers end on WebSocket fragment boundaries, so that a
 * pong can be sent between any two. Used on the connection's event loop.
 */
final class FrameOutput {

    private static final byte[] NO_BODY = new byte[0];

    /** As in RabbitMQ, a line feed follows the NUL. */
    private static final byte[] TERMINATOR = {0, '\n'};

    private static final int CHUNK_BYTES = 64 << 10;

    private final SendBuffer out;
    private final Framing framing;
    private long sentFrames;
    private boolean isClosed;

    FrameOutput(SendBuffer out, Framing framing) {
        this.out = out;
        this.framing = framing;
    }

    long sentFrames() {
        return sentFrames;
    }

    void sendHeartbeat() {
        if (!isClosed) {
            ByteBuf target = out.openBuffer();
            framing.writeHeader(target, framing.opcode(NO_BODY), 1, true);
            target.writeByte('\n');
            sentFrames++;
            out.onFrameWritten();
        }
    }

    void sendReceipt(String id) {
        send(new FrameHeaderEncoder("RECEIPT").add("receipt-id", id));
    }

    void sendError(StompException error) {
        FrameHeaderEncoder headers = new FrameHeaderEncoder("ERROR")
                .add("message", error.title())
                .add("content-type", "text/plain")
                .add("version", String.join(",", ConnectParameters.VERSIONS));
        error.headers().forEach(headers::add);
        send(headers, error.detail().getBytes(StandardCharsets.UTF_8));
    }

    void send(FrameHeaderEncoder headers) {
        send(headers, NO_BODY);
    }

    void send(FrameHeaderEncoder headers, byte[] body) {
        if (isClosed) {
            return;
        }
        byte[] headerBytes = headers.toBytes(body.length);
        if (body.length < SendBuffer.LARGE_BODY_BYTES) {
            int bytes = headerBytes.length + body.length + TERMINATOR.length;
            ByteBuf target = out.openBuffer(Framing.MAX_HEADER_BYTES + bytes);
            framing.writeHeader(target, framing.opcode(body), bytes, true);
            target.writeBytes(headerBytes).writeBytes(body).writeBytes(TERMINATOR);
        } else {
            ByteBuf target = out.openBuffer();
            framing.writeHeader(target, framing.opcode(body), headerBytes.length, false);
            target.writeBytes(headerBytes);
            out.streamBody(body.length, (buffer, offset) -> writeChunk(buffer, body, offset));
        }
        sentFrames++;
        out.onFrameWritten();
    }

    private int writeChunk(ByteBuf target, byte[] body, int offset) {
        int length = Math.min(CHUNK_BYTES, body.length - offset);
        boolean isLast = offset + length == body.length;
        framing.writeHeader(target, Framing.CONTINUATION_OPCODE, isLast ? length + TERMINATOR.length : length, isLast);
        target.writeBytes(body, offset, length).writeBytes(TERMINATOR, 0, isLast ? TERMINATOR.length : 0);
        return offset + length;
    }

    /** Flushes the remaining output, and then closes the stream. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            framing.writeClose(out.openBuffer());
            out.shutDownWhenSent();
        }
    }

    /** Discards pending output after the socket has closed. */
    void discard() {
        isClosed = true;
        out.discard();
    }
}
