package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Binary layout of a journal record, aligned to 8 bytes:
 *
 * <pre>
 *  0 int   length of the record with this header, without padding
 *  4 int   CRC32C of the record; this field holds the seed of the position during the computation
 *  8 long  stream
 * 16 byte  type
 * 17 byte  number of payload bytes that are repeated in the index
 * 18 short the low half of the CRC32C of the bytes before it, with the seed in the second field
 * 20 payload, then zeros up to a multiple of 8
 * </pre>
 *
 * <p>The CRC seed is computed from the file number and the offset. Log files are reused, so intact records from an
 * earlier use may follow the last record. Their CRC does not match, because no file number is used twice.
 *
 * <p>The header has its own checksum. This lets recovery identify the stream when only the payload is corrupt, and find
 * the next record after a corrupt range without computing a full CRC at every candidate offset.
 */
final class RecordFraming {
    static final int HEADER_BYTES = 20;

    /** Internal record types, numbered above the types that stream owners may use. */
    static final int MARK = 240;

    static final int FOOTER = 241;
    static final int DROP = 242;
    static final int CHECKPOINT = 243;
    static final int SEGMENT = 244;
    static final int COMMIT = 245;
    static final int INDEX = 246;
    static final int STATE = 247;

    /** Length of the MARK record that starts each write. It stores the position up to which the log was fsynced. */
    static final int MARK_LENGTH = HEADER_BYTES + Long.BYTES;

    static final int MARK_BYTES = aligned(MARK_LENGTH);

    private static final int CRC_OFFSET = 4;
    private static final int STREAM_OFFSET = 8;
    private static final int TYPE_OFFSET = 16;
    private static final int META_OFFSET = 17;
    private static final int HEADER_CHECKSUM_OFFSET = 18;
    private static final int SEED_MULTIPLIER = 0x9E3779B1;

    private RecordFraming() {}

    static int aligned(int length) {
        return length + 7 & ~7;
    }

    /** Derives the CRC seed from a position. In a huge manifest, the offset may overflow into the file number. */
    static int seed(long position) {
        return (int) (position >>> Positions.OFFSET_BITS) * SEED_MULTIPLIER + Positions.offset(position);
    }

    static int length(ByteBuffer buffer, int index) {
        return buffer.getInt(index);
    }

    static long stream(ByteBuffer buffer, int index) {
        return buffer.getLong(index + STREAM_OFFSET);
    }

    static int type(ByteBuffer buffer, int index) {
        return buffer.get(index + TYPE_OFFSET) & 0xFF;
    }

    static int metaBytes(ByteBuffer buffer, int index) {
        return buffer.get(index + META_OFFSET) & 0xFF;
    }

    /** Cheap check before the CRC: whether this could be the header of a record that fits in {@code available}. */
    static boolean isPlausible(ByteBuffer buffer, int index, long available) {
        int length = length(buffer, index);
        return length >= HEADER_BYTES && length <= available && metaBytes(buffer, index) <= length - HEADER_BYTES;
    }

    /** Whether the header checksum is zero, as it is in all records of format version 1. */
    static boolean lacksHeaderChecksum(ByteBuffer buffer, int index) {
        return buffer.getShort(index + HEADER_CHECKSUM_OFFSET) == 0;
    }

    static void putHeader(ByteBuffer buffer, int index, int length, long stream, int type, int metaBytes) {
        buffer.putInt(index, length);
        buffer.putLong(index + STREAM_OFFSET, stream);
        buffer.put(index + TYPE_OFFSET, (byte) type);
        buffer.put(index + META_OFFSET, (byte) metaBytes);
        buffer.putShort(index + HEADER_CHECKSUM_OFFSET, (short) 0);
    }

    /** Writes the CRC and the padding of the record at the given index. Changes the buffer's position and limit. */
    static void seal(ByteBuffer buffer, int index, long position) {
        int length = length(buffer, index);
        for (int padding = length; padding < aligned(length); padding++) {
            buffer.put(index + padding, (byte) 0);
        }
        buffer.putInt(index + CRC_OFFSET, seed(position));
        CRC32C crc = new CRC32C();
        crc.update(buffer.limit(index + HEADER_CHECKSUM_OFFSET).position(index));
        buffer.limit(index + length).putShort(index + HEADER_CHECKSUM_OFFSET, (short) crc.getValue());
        crc.update(buffer.position(index + HEADER_CHECKSUM_OFFSET));
        buffer.putInt(index + CRC_OFFSET, (int) crc.getValue());
    }

    /** Verifies only the header checksum. Changes the buffer's position and limit, but not its content. */
    static boolean isHeaderIntact(ByteBuffer buffer, int index, long position) {
        short storedChecksum = buffer.getShort(index + HEADER_CHECKSUM_OFFSET);
        int storedCrc = buffer.getInt(index + CRC_OFFSET);
        buffer.putInt(index + CRC_OFFSET, seed(position));
        short computed = (short) crc(buffer, index, HEADER_CHECKSUM_OFFSET);
        buffer.putInt(index + CRC_OFFSET, storedCrc);
        return storedChecksum == computed;
    }

    /** Verifies the CRC of a record that passed {@link #isPlausible}. Changes only the buffer's position and limit. */
    static boolean isIntact(ByteBuffer buffer, int index, long position) {
        int storedCrc = buffer.getInt(index + CRC_OFFSET);
        buffer.putInt(index + CRC_OFFSET, seed(position));
        int computed = crc(buffer, index, length(buffer, index));
        buffer.putInt(index + CRC_OFFSET, storedCrc);
        return storedCrc == computed;
    }

    static ByteBuffer payload(ByteBuffer buffer, int index) {
        return buffer.limit(index + length(buffer, index)).position(index + HEADER_BYTES);
    }

    private static int crc(ByteBuffer buffer, int index, int length) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.limit(index + length).position(index));
        return (int) crc.getValue();
    }
}
