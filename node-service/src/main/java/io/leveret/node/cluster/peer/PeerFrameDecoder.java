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
        default void heard() {}

        void frame(int classByte, int service, ByteBuffer payload);

        /** The other side violates the format. Nothing more is read. */
        void broken(String reason);

        void closed();
    }

    private static final byte[] NONE = {};

    private final CRC32C crc = new CRC32C();
    private Sink sink;
    private int lengthMax = PeerFrame.HANDSHAKE_LENGTH_MAX;
    private boolean isBroken;

    /** The beginning of the next frame. The array is as long as that frame, or as its length field while that is incomplete. */
    private byte[] partial = NONE;

    private int partialBytes;

    PeerFrameDecoder(Sink sink) {
        this.sink = sink;
    }

    /** The handshake is done: the next frames go to another sink, and may be larger. */
    void open(Sink next) {
        sink = next;
        lengthMax = PeerFrame.LENGTH_MAX;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        ByteBuf bytes = (ByteBuf) read;
        try {
            if (!isBroken) {
                sink.heard();
            }
            while (!isBroken && bytes.isReadable()) {
                if (partialBytes == 0) {
                    partial = new byte[bytes.readableBytes()];
                }
                int count = Math.min(partial.length - partialBytes, bytes.readableBytes());
                bytes.readBytes(partial, partialBytes, count);
                partialBytes += count;
                if (partialBytes == partial.length) {
                    cut(partial);
                }
            }
        } finally {
            bytes.release();
        }
    }

    /** Passes on the complete frames, and keeps the rest. */
    private void cut(byte[] frames) {
        partial = NONE;
        partialBytes = 0;
        ByteBuffer view = ByteBuffer.wrap(frames);
        int at = 0;
        while (at < frames.length && !isBroken) {
            int size = Integer.BYTES;
            if (frames.length - at >= size) {
                int length = view.getInt(at);
                if (length < PeerFrame.ADDRESS_BYTES || length > lengthMax) {
                    fail("invalid frame length " + length);
                    return;
                }
                size = PeerFrame.HEADER_BYTES + length;
            }
            if (frames.length - at < size) {
                partial = Arrays.copyOfRange(frames, at, at + size);
                partialBytes = frames.length - at;
                return;
            }
            dispatch(frames, view, at + PeerFrame.HEADER_BYTES, size - PeerFrame.HEADER_BYTES);
            at += size;
        }
    }

    private void dispatch(byte[] frames, ByteBuffer view, int from, int length) {
        crc.reset();
        crc.update(frames, from, length);
        if ((int) crc.getValue() == view.getInt(from - Integer.BYTES)) {
            sink.frame(
                    frames[from] & 0xff,
                    frames[from + 1] & 0xff,
                    view.slice(from + PeerFrame.ADDRESS_BYTES, length - PeerFrame.ADDRESS_BYTES));
        } else {
            fail("frame checksum mismatch");
        }
    }

    /** Nothing more is read from this socket. */
    void stop() {
        isBroken = true;
    }

    private void fail(String reason) {
        isBroken = true;
        sink.broken(reason);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        partial = NONE;
        isBroken = true;
        sink.closed();
    }
}
