package io.leveret.node.journal;

import io.leveret.node.runtime.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The first 64 bytes of every journal file.
 *
 * @param magic the kind of the file
 * @param number the sequence number of a log file, or the number of a segment or manifest
 * @param previousEnd log files only: the position at which the previous log file ends
 * @param durable log files only: the durable position when the file was started
 */
record LogFileHeader(long magic, long number, long previousEnd, long durable) {
    static final int BYTES = 64;
    /** The magic numbers are eight ASCII characters each: LEVRTLOG, LEVRTSEG, LEVRTIDX, LEVRTMAN. */
    static final long LOG = 0x4C455652544C4F47L;

    static final long SEGMENT = 0x4C45565254534547L;
    static final long INDEX = 0x4C45565254494458L;
    static final long MANIFEST = 0x4C455652544D414EL;
    static final int VERSION = 3;
    private static final int VERSION_OFFSET = 8;
    private static final int CRC_OFFSET = 12;

    void write(LogFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(magic)
                .putInt(VERSION)
                .putInt(0)
                .putLong(number)
                .putLong(previousEnd)
                .putLong(durable);
        bytes.putInt(CRC_OFFSET, crc(bytes));
        file.write(bytes.rewind(), 0);
    }

    /** Reads the header, or returns null if it is missing or corrupt. */
    static @Nullable LogFileHeader read(LogFile file, long magic) throws IOException {
        return read(file, magic, VERSION);
    }

    /** Reads the header of a file that must have the given format version. */
    static @Nullable LogFileHeader read(LogFile file, long magic, int version) throws IOException {
        ByteBuffer bytes = readIfIntact(file, magic);
        if (bytes == null) {
            return null;
        }
        if (bytes.getInt(VERSION_OFFSET) != version) {
            throw new UnknownFormatException(file.name(), "journal version " + bytes.getInt(VERSION_OFFSET));
        }
        return new LogFileHeader(magic, bytes.getLong(16), bytes.getLong(24), bytes.getLong(32));
    }

    /** The format version of a file, or null when it has no intact header. */
    static @Nullable Integer version(LogFile file, long magic) throws IOException {
        ByteBuffer bytes = readIfIntact(file, magic);
        return bytes == null ? null : bytes.getInt(VERSION_OFFSET);
    }

    private static @Nullable ByteBuffer readIfIntact(LogFile file, long magic) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        if (file.read(bytes, 0) < BYTES || bytes.getLong(0) != magic) {
            return null;
        }
        int storedCrc = bytes.getInt(CRC_OFFSET);
        return storedCrc == crc(bytes.putInt(CRC_OFFSET, 0)) ? bytes : null;
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.limit(BYTES).position(0));
        return (int) crc.getValue();
    }
}
