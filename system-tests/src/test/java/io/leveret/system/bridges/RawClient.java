package io.leveret.system.bridges;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Publishes and gets {@link RawMessage}s as guest. It shares no code with the broker. */
final class RawClient implements AutoCloseable {
    private static final HexFormat HEX = HexFormat.of();
    private static final int FRAME_BYTES = 131_072;
    private static final int METHOD = 1;
    private static final int HEADER = 2;
    private static final int BODY = 3;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    RawClient(int port, String vhost) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(120_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.write(HEX.parseHex("414d515000000901"));
        expect(0x000a000a);
        method(
                0,
                "000a000b 00000000" + RawMessage.text("PLAIN") + "000000" + RawMessage.text("\0guest\0guest")
                        + RawMessage.text("en_US"));
        expect(0x000a001e);
        method(0, "000a001f 0001" + HEX.toHexDigits(FRAME_BYTES) + "0000");
        method(0, "000a0028" + RawMessage.text(vhost) + "00 00");
        expect(0x000a0029);
        method(1, "0014000a 00");
        expect(0x0014000b);
        method(1, "0055000a 00");
        expect(0x0055000b);
    }

    private void method(int channel, String hex) throws IOException {
        frame(METHOD, channel, ByteBuffer.wrap(HEX.parseHex(hex.replace(" ", ""))));
    }

    private void frame(int type, int channel, ByteBuffer payload) throws IOException {
        out.writeByte(type);
        out.writeShort(channel);
        out.writeInt(payload.remaining());
        out.write(payload.array(), payload.arrayOffset(), payload.remaining());
        out.writeByte(0xce);
    }

    private ByteBuffer next() throws IOException {
        out.flush();
        in.skipNBytes(3);
        ByteBuffer payload = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        in.skipNBytes(1);
        return payload;
    }

    private void expect(int method) throws IOException {
        ByteBuffer payload = next();
        assertThat(payload.getInt(0)).as(new String(payload.array(), UTF_8)).isEqualTo(method);
    }

    /** Waits for the confirm. */
    void publish(String exchange, String key, RawMessage message) throws IOException {
        int size = message.body().remaining();
        method(1, "003c0028 0000" + RawMessage.text(exchange) + RawMessage.text(key) + "00");
        frame(HEADER, 1, ByteBuffer.wrap(HEX.parseHex("003c0000" + HEX.toHexDigits((long) size) + message.header())));
        for (int at = 0; at < size; at += FRAME_BYTES - 8) {
            frame(BODY, 1, message.body().slice(at, Math.min(FRAME_BYTES - 8, size - at)));
        }
        expect(0x003c0050);
    }

    /** Takes the next message of a queue that has one. */
    RawMessage get(String queue) throws IOException {
        method(1, "003c0046 0000" + RawMessage.text(queue) + "01");
        expect(0x003c0047);
        ByteBuffer header = next();
        ByteBuffer body = ByteBuffer.allocate((int) header.getLong(4));
        while (body.hasRemaining()) {
            body.put(next());
        }
        return RawMessage.read(header.position(12), body.array());
    }

    @Override
    public void close() throws IOException {
        try (socket) {
            method(0, "000a0032 00c8 00 0000 0000");
            expect(0x000a0033);
        }
    }
}
