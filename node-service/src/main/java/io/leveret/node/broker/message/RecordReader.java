package io.leveret.node.broker.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link RecordWriter} wrote, from an array or in pieces. Any other bytes cause a {@link CodecException}. A
 * wrong length in them cannot make the reader take more memory than there are bytes.
 */
public final class RecordReader {
    private static final Supplier<ByteBuffer> NO_CHUNKS = () -> {
        throw new CodecException("truncated record");
    };

    private final Supplier<ByteBuffer> chunks;
    /** The number of bytes in the pieces that were not taken yet. */
    private long unfetchedBytes;

    private byte[] bytes;
    private int end;
    private int position;

    /** The last bytes of the record, if they are in an array of their own. They count as {@link #unfetchedBytes}. */
    private byte @Nullable [] trailer;

    public RecordReader(byte[] bytes, int offset, int length) {
        this.chunks = NO_CHUNKS;
        this.bytes = bytes;
        this.position = offset;
        this.end = offset + length;
    }

    /**
     * A reader that keeps one piece at a time in memory.
     *
     * @param length number of bytes in all pieces
     * @param chunks returns the next piece, which is not empty; asked only while bytes are left
     */
    public RecordReader(long length, Supplier<ByteBuffer> chunks) {
        this.chunks = chunks;
        this.unfetchedBytes = length;
        this.bytes = new byte[0];
    }

    public RecordReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /**
     * A reader of what {@link RecordWriter#finishWithChecksum} gave.
     *
     * @throws CodecException when the check sum does not fit
     */
    public static RecordReader ofChecksummed(byte[] checksummed) {
        int length = checksummed.length - Integer.BYTES;
        if (length < 0) {
            throw new CodecException("record is too short for its checksum");
        }
        CRC32C crc = new CRC32C();
        crc.update(checksummed, 0, length);
        if ((int) crc.getValue() != ByteBuffer.wrap(checksummed).getInt(length)) {
            throw new CodecException("checksum mismatch");
        }
        return new RecordReader(checksummed, 0, length);
    }

    /**
     * Appends an array to the record. It must be read by one call of {@link #getRaw}, which returns it without a copy.
     *
     * @param trailingBytes null appends nothing
     * @return this reader
     */
    public RecordReader withTrailer(byte @Nullable [] trailingBytes) {
        if (trailingBytes != null) {
            trailer = trailingBytes;
            unfetchedBytes = trailingBytes.length;
        }
        return this;
    }

    private byte @Nullable [] takeTrailer() {
        byte[] result = trailer;
        trailer = null;
        unfetchedBytes = 0;
        return result;
    }

    /** A reader for the next bytes. This reader continues after them. */
    public RecordReader slice(int length) {
        if (trailer != null && length == remaining()) {
            return slice(end - position).withTrailer(takeTrailer());
        }
        int start = skip(length);
        return new RecordReader(bytes, start, length);
    }

    public long remaining() {
        return unfetchedBytes + end - position;
    }

    /** Makes sure that the next bytes are in the array. */
    private void require(long count) {
        if (count > end - position) {
            if (count > remaining()) {
                throw new CodecException("truncated record");
            }
            fetchChunks(Math.toIntExact(count));
        }
    }

    /** Parts may still use the array, so the next pieces get one of their own. */
    private void fetchChunks(int count) {
        byte[] combined = Arrays.copyOfRange(bytes, position, end);
        int filled = combined.length;
        while (filled < count) {
            ByteBuffer chunk = chunks.get();
            int length = chunk.remaining();
            if (combined.length < filled + length) {
                combined = Arrays.copyOf(combined, Math.max(filled + length, count));
            }
            chunk.get(combined, filled, length);
            filled += length;
            unfetchedBytes -= length;
        }
        bytes = combined;
        position = 0;
        end = filled;
    }

    public int getByte() {
        if (position >= end) {
            require(1);
        }
        return bytes[position++] & 0xFF;
    }

    public boolean getFlag() {
        int value = getByte();
        if (value > 1) {
            throw new CodecException("invalid boolean " + value);
        }
        return value == 1;
    }

    public int getFixedInt() {
        int start = skip(Integer.BYTES);
        return ByteBuffer.wrap(bytes, start, Integer.BYTES).getInt();
    }

    public long getFixedLong() {
        int start = skip(Long.BYTES);
        return ByteBuffer.wrap(bytes, start, Long.BYTES).getLong();
    }

    /**
     * Skips bytes.
     *
     * @return where they begin in the array, which may be another one than before
     */
    private int skip(int count) {
        require(count);
        int start = position;
        position += count;
        return start;
    }

    /** See {@link RecordWriter#putVarint}. */
    public long getVarint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = getByte();
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                if (shift == 63 && next > 1) {
                    break;
                }
                return value;
            }
        }
        throw new CodecException("a number has more than 64 bits");
    }

    /**
     * Reads the number of following elements. Each has at least one byte, so a higher number than there are bytes left
     * is refused. This bounds the memory that damaged input can request.
     */
    public int getCount() {
        long value = getVarint();
        if (value < 0 || value > Math.min(remaining(), Integer.MAX_VALUE)) {
            throw new CodecException("invalid count " + value + " with " + remaining() + " bytes left");
        }
        return (int) value;
    }

    public int getInt() {
        long value = getVarint();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new CodecException("number " + value + " is out of range");
        }
        return (int) value;
    }

    public MessageId getId() {
        return new MessageId(getVarint(), getVarint());
    }

    /** See {@link RecordWriter#putRanges}. */
    public IdRangeSet getRanges() {
        int count = getCount();
        IdRangeSet set = new IdRangeSet(count);
        long epoch = 0;
        long index = 0;
        for (int range = 0; range < count; range++) {
            long fromEpoch = epoch + getVarint();
            long fromIndex = (fromEpoch == epoch ? index : 0) + getVarint();
            long toEpoch = fromEpoch + getVarint();
            long toIndex = (toEpoch == fromEpoch ? fromIndex : 0) + getVarint();
            boolean isInOrder = range == 0 || !IdRangeSet.isTouching(epoch, index, fromEpoch, fromIndex);
            boolean isForward = toEpoch > fromEpoch || (toEpoch == fromEpoch && toIndex >= fromIndex);
            if (!isInOrder || !isForward || fromEpoch < 0 || fromIndex < 0 || toIndex < 0) {
                throw new CodecException("runs are out of order");
            }
            set.append(fromEpoch, fromIndex, toEpoch, toIndex);
            epoch = toEpoch;
            index = toIndex;
        }
        return set;
    }

    /** See {@link RecordWriter#putList}. */
    public <T> List<T> getList(Function<RecordReader, T> elementReader) {
        List<T> list = new ArrayList<>();
        for (int elementsLeft = getCount(); elementsLeft > 0; elementsLeft--) {
            list.add(elementReader.apply(this));
        }
        return List.copyOf(list);
    }

    public byte[] getBytes() {
        return getRaw(getCount());
    }

    /** Reads this number of bytes. */
    public byte[] getRaw(int count) {
        if (count < 0) {
            throw new CodecException("invalid length " + count);
        }
        if (trailer != null && position == end && count == trailer.length) {
            return Objects.requireNonNull(takeTrailer());
        }
        int start = skip(count);
        return Arrays.copyOfRange(bytes, start, start + count);
    }

    public String getText() {
        return readUtf8(getCount());
    }

    /** See {@link RecordWriter#putShortText}. */
    public String getShortText() {
        return readUtf8(getByte());
    }

    private String readUtf8(int count) {
        int start = skip(count);
        return count == 0 ? "" : new String(bytes, start, count, StandardCharsets.UTF_8);
    }

    /** See {@link RecordWriter#putOptionalText}. */
    public @Nullable String getOptionalText() {
        return getFlag() ? getText() : null;
    }

    /** Reads a constant of an enum, which is stored as one byte with its ordinal. */
    public <E extends Enum<E>> E getEnum(E[] constants) {
        int ordinal = getByte();
        if (ordinal >= constants.length) {
            throw new CodecException("invalid enum ordinal " + ordinal);
        }
        return constants[ordinal];
    }

    /** Checks that everything was read. A longer record comes from an unknown version. */
    public void expectEnd() {
        if (remaining() != 0) {
            throw new CodecException(remaining() + " unexpected trailing bytes");
        }
    }
}
