package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.FrameDecoder;
import io.leveret.node.amqp.wire.FrameEncoder;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.broker.message.Message;
import io.leveret.node.tls.ClientTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** A socket that carries frames. One thread reads, one writes, and any may close. */
final class FrameSocket {
    /** RabbitMQ sends a content header whole, even if it is larger than the negotiated frame size. */
    static final int INCOMING_FRAME_BYTES_MAX = 4 << 20;

    private static final int READ_BYTES = 32 << 10;

    private final Socket plain;
    private final InputStream in;
    private final OutputStream out;
    private final ByteBuf received = Unpooled.buffer(READ_BYTES);

    private FrameSocket(Socket plain, Socket used) throws IOException {
        this.plain = plain;
        this.in = used.getInputStream();
        this.out = used.getOutputStream();
    }

    static FrameSocket connect(ClientSettings settings) throws IOException {
        Socket plain = new Socket();
        FrameSocket opened = null;
        try {
            plain.setTcpNoDelay(true);
            plain.connect(new InetSocketAddress(settings.host(), settings.port()), settings.connectMillis());
            plain.setSoTimeout(settings.connectMillis());
            ClientTls tls = settings.tls();
            opened = new FrameSocket(plain, tls == null ? plain : tls.connect(plain, settings.host(), settings.port()));
            return opened;
        } finally {
            if (opened == null) {
                plain.close();
            }
        }
    }

    int localPort() {
        return plain.getLocalPort();
    }

    /** @param millis after which {@link #decodeNext} throws {@link SocketTimeoutException}; 0 for never */
    void readTimeout(int millis) throws IOException {
        plain.setSoTimeout(millis);
    }

    /** Decodes one frame, or else waits for more bytes. */
    void decodeNext(FrameDecoder decoder) throws IOException {
        if (!decoder.decodeNext(received)) {
            received.discardSomeReadBytes();
            if (received.writeBytes(in, READ_BYTES) < 0) {
                throw new EOFException("closed by the remote host");
            }
        }
    }

    static byte[] frame(int channel, Method method) {
        ByteBuf frame = Unpooled.buffer();
        FrameEncoder.writeMethod(frame, channel, method);
        return ByteBufUtil.getBytes(frame);
    }

    static byte[] heartbeat() {
        ByteBuf frame = Unpooled.buffer();
        FrameEncoder.writeHeartbeat(frame);
        return ByteBufUtil.getBytes(frame);
    }

    void write(byte[] frames) throws IOException {
        out.write(frames);
    }

    /** Blocks while the other side does not read. */
    void write(int channel, Method method, Message message, int frameBytesMax) throws IOException {
        byte[] body = message.body();
        int most = FrameEncoder.payloadBytesMax(frameBytesMax);
        ByteBuf frames = Unpooled.buffer(message.memoryBytes() - body.length + Math.min(most, body.length));
        FrameEncoder.writeMethod(frames, channel, method);
        FrameEncoder.writeHeader(frames, channel, message);
        int at = 0;
        do {
            int length = Math.min(most, body.length - at);
            if (length > 0) {
                FrameEncoder.writeBody(frames, channel, body, at, length);
            }
            frames.readBytes(out, frames.readableBytes()).clear();
            at += length;
        } while (at < body.length);
    }

    /** Lets {@link #close} reset the connection, instead of leaving unsent bytes to the kernel. */
    void resetAtClose() throws IOException {
        plain.setSoLinger(true, 0);
    }

    /** Closes the socket below TLS, whose own close would wait for a blocked writer. */
    void close() {
        try {
            plain.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
