package io.leveret.node.stomp;

import io.leveret.node.clients.SendBuffer;
import io.leveret.node.clients.websocket.FramedOutput;
import io.leveret.node.clients.websocket.Framing;
import java.nio.charset.StandardCharsets;

/** Encodes one connection's frames. Used on the connection's event loop. */
final class FrameOutput extends FramedOutput {
    private static final byte[] HEARTBEAT = {'\n'};

    /** As in RabbitMQ, a line feed follows the NUL. */
    private static final byte[] TERMINATOR = {0, '\n'};

    FrameOutput(SendBuffer out, Framing framing) {
        super(out, framing);
    }

    void sendHeartbeat() {
        sendFrame(HEARTBEAT, NO_BYTES, NO_BYTES);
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
        send(headers, NO_BYTES);
    }

    void send(FrameHeaderEncoder headers, byte[] body) {
        sendFrame(headers.toBytes(body.length), body, TERMINATOR);
    }
}
