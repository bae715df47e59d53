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

/** A socket that reads and writes frames. One thread may read, one may write, and any thread may close it. */
final class FrameSocket {
    /** Maximum incoming frame size. RabbitMQ never splits a content header, even if it exceeds the negotiated size. */
    static final int MAX_INCOMING_FRAME_BYTES = 4 << 20;

    private static final int READ_BUFFER_BYTES = 32 << 10;

    private final Socket tcp;
    private final InputStream in;
    private final OutputStream out;
    private final ByteBuf readBuffer = Unpooled.buffer(READ_BUFFER_BYTES);

    private FrameSocket(Socket tcp, Socket ioSocket) throws IOException {
        this.tcp = tcp;
        this.in = ioSocket.getInputStream();
        this.out = ioSocket.getOutputStream();
    }

    static FrameSocket connect(ClientSettings settings) throws IOException {
        Socket tcp = new Socket();
        FrameSocket frameSocket = null;
        try {
            tcp.setTcpNoDelay(true);
            tcp.connect(new InetSocketAddress(settings.host(), settings.port()), settings.connectMillis());
            tcp.setSoTimeout(settings.connectMillis());
            ClientTls tls = settings.tls();
            frameSocket = new FrameSocket(tcp, tls == null ? tcp : tls.connect(tcp, settings.host(), settings.port()));
            return frameSocket;
        } finally {
            if (frameSocket == null) {
                tcp.close();
            }
        }
    }

    int localPort() {
        return tcp.getLocalPort();
    }

    /** Sets the time after which {@link #decodeNext} throws {@link SocketTimeoutException}; 0 disables it. */
    void setReadTimeout(int millis) throws IOException {
        tcp.setSoTimeout(millis);
    }

    /** Decodes one frame if it is buffered, and otherwise blocks to read more bytes. */
    void decodeNext(FrameDecoder decoder) throws IOException {
        if (!decoder.decodeNext(readBuffer)) {
            readBuffer.discardSomeReadBytes();
            if (readBuffer.writeBytes(in, READ_BUFFER_BYTES) < 0) {
                throw new EOFException("closed by the remote host");
            }
        }
    }

    static byte[] encodeMethod(int channel, Method method) {
        ByteBuf frame = Unpooled.buffer();
        FrameEncoder.writeMethod(frame, channel, method);
        return ByteBufUtil.getBytes(frame);
    }

    static byte[] encodeHeartbeat() {
        ByteBuf frame = Unpooled.buffer();
        FrameEncoder.writeHeartbeat(frame);
        return ByteBufUtil.getBytes(frame);
    }

    void write(byte[] frames) throws IOException {
        out.write(frames);
    }

    /** Writes a method with its content. Blocks while the peer is not reading. */
    void write(int channel, Method method, Message message, int maxFrameBytes) throws IOException {
        byte[] body = message.body();
        int maxPayloadBytes = FrameEncoder.maxPayloadBytes(maxFrameBytes);
        ByteBuf frames = Unpooled.buffer(message.memoryBytes() - body.length + Math.min(maxPayloadBytes, body.length));
        FrameEncoder.writeMethod(frames, channel, method);
        FrameEncoder.writeHeader(frames, channel, message);
        int offset = 0;
        do {
            int length = Math.min(maxPayloadBytes, body.length - offset);
            if (length > 0) {
                FrameEncoder.writeBody(frames, channel, body, offset, length);
            }
            frames.readBytes(out, frames.readableBytes()).clear();
            offset += length;
        } while (offset < body.length);
    }

    /** Makes {@link #close} reset the connection, so that the kernel discards unsent bytes. */
    void resetOnClose() throws IOException {
        tcp.setSoLinger(true, 0);
    }

    /** Closes the underlying TCP socket, because closing the TLS socket would wait for a blocked writer. */
    void close() {
        try {
            tcp.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
