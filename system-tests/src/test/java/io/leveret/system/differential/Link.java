package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.differential.Wire.Typed;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** An AMQP connection of guest that sends and receives whole commands, on the caller's thread. */
final class Link implements AutoCloseable {
    private static final int FRAME_BYTES = 8192;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** @param content the properties and the body as text; empty for a method without them */
    record Command(int channel, Method method, List<Object> fields, String content) {}

    Link(int port, String vhost) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("AMQP\0\0\11\1");
        expect(Method.START);
        send(
                0,
                Method.START_OK,
                List.of(
                        Map.of("capabilities", Map.of("consumer_cancel_notify", Typed.TRUE)),
                        "PLAIN",
                        "\0guest\0guest",
                        "en_US"));
        expect(Method.TUNE);
        send(0, Method.TUNE_OK, List.of(100, FRAME_BYTES, 0));
        send(0, Method.OPEN, List.of(vhost, "", 0));
        expect(Method.OPEN_OK);
    }

    private void expect(Method method) throws IOException {
        Command next = next();
        assertThat(next.method()).as("%s", next).isEqualTo(method);
    }

    void send(int channel, Method method, List<?> fields) throws IOException {
        frame(1, channel, Wire.encode("4", List.of(method.id)), Wire.encode(method.signature, fields));
    }

    void sendContent(int channel, Map<String, Object> properties, String body) throws IOException {
        frame(2, channel, Wire.encode("228", List.of(60, 0, body.length())), Wire.encodeProperties(properties));
        for (int at = 0; at < body.length(); at += FRAME_BYTES - 8) {
            frame(
                    3,
                    channel,
                    new byte[0],
                    body.substring(at, Math.min(body.length(), at + FRAME_BYTES - 8))
                            .getBytes(ISO_8859_1));
        }
    }

    private void frame(int type, int channel, byte[] head, byte[] rest) throws IOException {
        out.write(Wire.encode("124", List.of(type, channel, head.length + rest.length)));
        out.write(head);
        out.write(rest);
        out.write(0xce);
    }

    Command next() throws IOException {
        out.flush();
        in.readByte();
        int channel = in.readUnsignedShort();
        ByteBuffer payload = payload();
        Method method = Method.of(payload.getInt());
        return new Command(
                channel, method, Wire.decode(method.signature, payload), method.hasContent() ? content() : "");
    }

    private ByteBuffer payload() throws IOException {
        ByteBuffer payload = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        in.skipNBytes(1);
        return payload;
    }

    /** Both brokers send the frames of a message without others between them. */
    private String content() throws IOException {
        in.skipNBytes(3);
        ByteBuffer header = payload();
        StringBuilder body = new StringBuilder();
        while (body.length() < header.getLong(4)) {
            in.skipNBytes(3);
            body.append(ISO_8859_1.decode(payload()));
        }
        return Wire.decodeProperties(header.position(12)) + " "
                + (body.length() < 20
                        ? body
                        : body.length() + " bytes #" + body.toString().hashCode());
    }

    @Override
    public void close() throws IOException {
        try (socket) {
            out.flush();
        }
    }
}
