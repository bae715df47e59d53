package io.leveret.node.stomp;

import io.leveret.node.clients.SendBuffer;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * Encodes the frames of one connection into its {@link SendBuffer}. Each buffer ends where a WebSocket fragment ends, so a
 * pong may come between any two. Used on the connection's event loop.
 */
final class FrameOutput {

    private static final byte[] NO_BODY = new byte[0];

    /** As in RabbitMQ, a line feed follows the NUL. */
    private static final byte[] END = {0, '\n'};

    private static final int PIECE_BYTES = 64 << 10;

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

    void heartbeat() {
        if (!isClosed) {
            ByteBuf into = out.open();
            framing.begin(into, framing.opcode(NO_BODY), 1, true);
            into.writeByte('\n');
            sentFrames++;
            out.written();
        }
    }

    void receipt(String id) {
        send(new FrameHeaderEncoder("RECEIPT").add("receipt-id", id));
    }

    void error(StompException fault) {
        FrameHeaderEncoder head = new FrameHeaderEncoder("ERROR")
                .add("message", fault.title())
                .add("content-type", "text/plain")
                .add("version", String.join(",", ConnectParameters.VERSIONS));
        fault.headers().forEach(head::add);
        send(head, (fault.detail() + "\n").getBytes(StandardCharsets.UTF_8));
    }

    void send(FrameHeaderEncoder head) {
        send(head, NO_BODY);
    }

    void send(FrameHeaderEncoder head, byte[] body) {
        if (isClosed) {
            return;
        }
        byte[] start = head.toBytes(body.length);
        if (body.length < SendBuffer.LARGE_BODY_BYTES) {
            int bytes = start.length + body.length + END.length;
            ByteBuf into = out.open(Framing.BYTES_MAX + bytes);
            framing.begin(into, framing.opcode(body), bytes, true);
            into.writeBytes(start).writeBytes(body).writeBytes(END);
        } else {
            ByteBuf into = out.open();
            framing.begin(into, framing.opcode(body), start.length, false);
            into.writeBytes(start);
            out.stream(body.length, (buffer, at) -> writePiece(buffer, body, at));
        }
        sentFrames++;
        out.written();
    }

    private int writePiece(ByteBuf into, byte[] body, int at) {
        int length = Math.min(PIECE_BYTES, body.length - at);
        boolean isLast = at + length == body.length;
        framing.begin(into, Framing.CONTINUATION, isLast ? length + END.length : length, isLast);
        into.writeBytes(body, at, length).writeBytes(END, 0, isLast ? END.length : 0);
        return at + length;
    }

    /** Sends what is left, and then the end of the stream. */
    void end() {
        if (!isClosed) {
            isClosed = true;
            framing.end(out.open());
            out.shutDownWhenSent();
        }
    }

    /** The socket is closed. */
    void discard() {
        isClosed = true;
        out.discard();
    }
}
