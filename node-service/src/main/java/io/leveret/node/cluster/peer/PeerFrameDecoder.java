package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Cuts the bytes of a socket into frames and checks them. Each read is copied out of the socket's buffer once, and every payload is a part of such a copy.
 * Bound: one frame of the largest allowed length, plus one read.
 */
final class PeerFrameDecoder extends ChannelInboundHandlerAdapter {
    /** Takes the frames of a connection, and its end. */
    interface Sink {
        /** Bytes have arrived, perhaps not a whole frame. */
        default void onBytesRead() {}

        void onFrame(int classByte, int service, ByteBuffer payload);

        /** The other side violates the format. Nothing more is read. */
        void onProtocolError(String reason);

        void onClosed();
    }

    private static final byte[] EMPTY = {};

    private final CRC32C crc = new CRC32C();
    private Sink sink;
    private int maxLength = PeerFrame.MAX_HANDSHAKE_LENGTH;
    private boolean isStopped;

    /** The beginning of the next frame. The array is as long as that frame, or as its length field while that is incomplete. */
    private byte[] partial = EMPTY;

    private int partialBytes;

    PeerFrameDecoder(Sink sink) {
        this.sink = sink;
    }

    /** The handshake is done: the next frames go to another sink, and may be larger. */
    void switchSink(Sink newSink) {
        sink = newSink;
        maxLength = PeerFrame.MAX_LENGTH;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!isStopped) {
                sink.onBytesRead();
            }
            while (!isStopped && bytes.isReadable()) {
                if (partialBytes == 0) {
                    partial = new byte[bytes.readableBytes()];
                }
                int count = Math.min(partial.length - partialBytes, bytes.readableBytes());
                bytes.readBytes(partial, partialBytes, count);
                partialBytes += count;
                if (partialBytes == partial.length) {
                    splitFrames(partial);
                }
            }
        } finally {
            bytes.release();
        }
    }

    /** Passes on the complete frames, and keeps the rest. */
    private void splitFrames(byte[] frames) {
        partial = EMPTY;
        partialBytes = 0;
        ByteBuffer view = ByteBuffer.wrap(frames);
        int offset = 0;
        while (offset < frames.length && !isStopped) {
            int size = Integer.BYTES;
            if (frames.length - offset >= size) {
                int length = view.getInt(offset);
                if (length < PeerFrame.CLASS_AND_SERVICE_BYTES || length > maxLength) {
                    fail("invalid frame length " + length);
                    return;
                }
                size = PeerFrame.HEADER_BYTES + length;
            }
            if (frames.length - offset < size) {
                partial = Arrays.copyOfRange(frames, offset, offset + size);
                partialBytes = frames.length - offset;
                return;
            }
            dispatch(frames, view, offset + PeerFrame.HEADER_BYTES, size - PeerFrame.HEADER_BYTES);
            offset += size;
        }
    }

    private void dispatch(byte[] frames, ByteBuffer view, int offset, int length) {
        crc.reset();
        crc.update(frames, offset, length);
        if ((int) crc.getValue() == view.getInt(offset - Integer.BYTES)) {
            sink.onFrame(
                    frames[offset] & 0xff,
                    frames[offset + 1] & 0xff,
                    view.slice(offset + PeerFrame.CLASS_AND_SERVICE_BYTES, length - PeerFrame.CLASS_AND_SERVICE_BYTES));
        } else {
            fail("frame checksum mismatch");
        }
    }

    /** Nothing more is read from this socket. */
    void stop() {
        isStopped = true;
    }

    private void fail(String reason) {
        isStopped = true;
        sink.onProtocolError(reason);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        partial = EMPTY;
        isStopped = true;
        sink.onClosed();
    }
}
