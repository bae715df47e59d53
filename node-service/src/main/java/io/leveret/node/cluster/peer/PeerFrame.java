package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a frame: {@code length u32, crc32c u32, class u8, service u8, payload}. The length counts the bytes
 * after the checksum, and the checksum covers them.
 */
final class PeerFrame {
    static final int HEADER_BYTES = 8;
    static final int CLASS_AND_SERVICE_BYTES = 2;
    /** Class byte of the link's own control frames. */
    static final int CONTROL = 0xff;

    static final int HELLO = 1;
    static final int CHALLENGE = 2;
    static final int PROOF = 3;
    static final int WELCOME = 4;
    static final int REFUSED = 5;
    static final int CREDIT = 6;
    static final int PING = 7;
    static final int RECEIVED = 8;
    static final int END = 9;
    static final int BODY = 10;
    static final int CHUNK = 11;
    static final int CHUNKED_FRAME = 12;
    static final int CHUNKED_BODY = 13;

    /** Flag in the traffic class byte: the payload ends with a body that was sent earlier. See {@link SharedBodies}. */
    static final int HAS_BODY = 0x10;

    /** Ping payloads that mark a probe request and its response. Releases before 1.1.0 ignore them. */
    static final byte PROBE_REQUEST = 1;

    static final byte PROBE_RESPONSE = 2;

    /** Payload of a PING that asks for a RECEIVED frame. Requires the chunked_frames feature flag. */
    static final byte ACK_REQUEST = 3;

    static final int MAX_LENGTH = PeerTransport.MAX_PAYLOAD_BYTES + CLASS_AND_SERVICE_BYTES;
    /** Maximum frame length before authentication. Limits the memory that an unauthenticated peer can use. */
    static final int MAX_HANDSHAKE_LENGTH = 2048;

    private PeerFrame() {}

    /** Appends a frame to the buffer, which must have enough capacity. */
    static void append(ByteBuf out, CRC32C crc, int classByte, int service, ByteBuffer... buffers) {
        int start = out.writerIndex();
        out.writeLong(0).writeShort(classByte << 8 | service);
        for (ByteBuffer buffer : buffers) {
            if (buffer.hasArray()) {
                out.writeBytes(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
            } else {
                out.writeBytes(buffer.duplicate());
            }
        }
        int length = out.writerIndex() - start - HEADER_BYTES;
        crc.reset();
        crc.update(out.internalNioBuffer(start + HEADER_BYTES, length));
        out.setLong(start, (long) length << Integer.SIZE | crc.getValue());
    }

    /** Returns the bytes that precede the chunk in a CHUNK frame. {@code remainingBytes} includes the chunk. */
    static ByteBuf chunkHeader(ByteBufAllocator allocator, CRC32C crc, int remainingBytes, ByteBuf chunk) {
        int length = CLASS_AND_SERVICE_BYTES + Integer.BYTES;
        ByteBuf out = allocator.buffer(HEADER_BYTES + length, HEADER_BYTES + length);
        out.writeInt(length + chunk.readableBytes()).writeInt(0);
        out.writeShort(CONTROL << 8 | CHUNK).writeInt(remainingBytes);
        crc.reset();
        crc.update(out.nioBuffer(HEADER_BYTES, length));
        crc.update(chunk.nioBuffer());
        return out.setInt(Integer.BYTES, (int) crc.getValue());
    }

    /** Whether such a frame is acknowledged, and resent if its connection breaks. */
    static boolean isReliable(int classByte, int type) {
        return classByte != CONTROL
                || type == CREDIT
                || type == BODY
                || type == CHUNK
                || type == CHUNKED_FRAME
                || type == CHUNKED_BODY;
    }

    static int sizeOf(ByteBuffer... buffers) {
        int size = HEADER_BYTES + CLASS_AND_SERVICE_BYTES;
        for (ByteBuffer buffer : buffers) {
            size = Math.addExact(size, buffer.remaining());
        }
        return size;
    }
}
