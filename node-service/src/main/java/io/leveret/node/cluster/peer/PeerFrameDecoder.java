package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Splits a socket's bytes into frames and validates them. Each read is copied out of the socket buffer once, and
 * payloads are slices of that copy. Buffers at most one maximum-length frame, one read and one chunk.
 */
final class PeerFrameDecoder extends ChannelInboundHandlerAdapter {
    /** Receives a connection's frames and lifecycle events. */
    interface Sink {
        /** Called whenever bytes arrive, even if they do not complete a frame. */
        default void onBytesRead() {}

        /** Called when a full socket has capacity again, possibly from within a flush. */
        default void onWritable() {}

        void onFrame(int classByte, int service, ByteBuffer payload);

        /** Called when the peer violates the protocol. Nothing more is read. */
        void onProtocolError(String reason);

        void onClosed();
    }

    private static final byte[] EMPTY = {};
    private static final int FULL_CHUNK_FRAME_BYTES = PeerFrame.sizeOf() + Integer.BYTES + ChunkedTransfer.CHUNK_BYTES;

    private final CRC32C crc = new CRC32C();
    private Sink sink;
    private int maxLength = PeerFrame.MAX_HANDSHAKE_LENGTH;
    private boolean isStopped;

    /** The incomplete next frame. Sized for that frame, or for the length field until the length is known. */
    private byte[] partial = EMPTY;

    private int partialBytes;

    /** Reused for chunks, because {@link ChunkAssembler} copies them. */
    private byte[] chunkBuffer = EMPTY;

    PeerFrameDecoder(Sink sink) {
        this.sink = sink;
    }

    /** Switches to another sink and raises the frame size limit, once the handshake is complete. */
    void switchSink(Sink newSink) {
        sink = newSink;
        maxLength = PeerFrame.MAX_LENGTH;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!isStopped) {
                sink.onBytesRead();
            }
            while (!isStopped && bytes.isReadable()) {
                if (partialBytes == 0) {
                    partial = bufferFor(bytes);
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

    /** Returns the array to fill from a read that starts at a frame boundary. */
    private byte[] bufferFor(ByteBuf bytes) {
        int start = bytes.readerIndex();
        int length = FULL_CHUNK_FRAME_BYTES - PeerFrame.HEADER_BYTES;
        boolean isFullChunk = length <= maxLength
                && bytes.isReadable(PeerFrame.sizeOf())
                && bytes.getInt(start) == length
                && bytes.getUnsignedShort(start + PeerFrame.HEADER_BYTES) == (PeerFrame.CONTROL << 8 | PeerFrame.CHUNK);
        if (!isFullChunk) {
            return new byte[bytes.readableBytes()];
        }
        if (chunkBuffer.length == 0) {
            chunkBuffer = new byte[FULL_CHUNK_FRAME_BYTES];
        }
        return chunkBuffer;
    }

    /** Dispatches the complete frames, and buffers the remainder. */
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

    /** Discards all further input from this socket. */
    void stop() {
        isStopped = true;
    }

    private void fail(String reason) {
        isStopped = true;
        sink.onProtocolError(reason);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            sink.onWritable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        partial = EMPTY;
        isStopped = true;
        sink.onClosed();
    }
}
