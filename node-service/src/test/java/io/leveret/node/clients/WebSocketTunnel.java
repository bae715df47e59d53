package io.leveret.node.clients;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;

/** Presents the payloads of a WebSocket as a byte stream, so that a plain STOMP or MQTT client can use it. */
final class WebSocketTunnel extends Socket {
    private static final int CLOSE_OPCODE = 8;

    private final Socket socket;
    private final DataInputStream in;
    private long unreadBytes;

    WebSocketTunnel(Socket socket, String path) throws IOException {
        this.socket = socket;
        in = new DataInputStream(socket.getInputStream());
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                                + "Sec-WebSocket-Protocol: v12.stomp, mqtt\r\n"
                                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
                        .getBytes(US_ASCII));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            response.append((char) in.readUnsignedByte());
        }
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                while (unreadBytes == 0) {
                    int first = in.read();
                    if (first < 0 || (first & 0xf) == CLOSE_OPCODE) {
                        return -1;
                    }
                    int size = in.readUnsignedByte();
                    unreadBytes = size == 126 ? in.readUnsignedShort() : size == 127 ? in.readLong() : size;
                }
                int count = (int) Math.min(length, unreadBytes);
                in.readFully(bytes, offset, count);
                unreadBytes -= count;
                return count;
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            /** Sends one binary message of less than 64 KiB, with a mask of zero. */
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                ByteBuffer frame = ByteBuffer.allocate(8 + length).put((byte) 0x82);
                if (length < 126) {
                    frame.put((byte) (0x80 | length));
                } else {
                    frame.put((byte) (0x80 | 126)).putShort((short) length);
                }
                frame.putInt(0).put(bytes, offset, length);
                socket.getOutputStream().write(frame.array(), 0, frame.position());
            }
        };
    }

    @Override
    public void setSoTimeout(int millis) {}

    @Override
    public void setTcpNoDelay(boolean isOn) {}
}
