package io.leveret.node.broker.message;

import io.leveret.model.LosslessUtf8;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the format of {@link RecordWriter} from an array or a stream of chunks. Malformed input causes a
 * {@link CodecException}. A corrupt length cannot make the reader allocate more than the size of the input.
 */
public final class RecordReader {
    private static final Supplier<ByteBuffer> NO_CHUNKS = () -> {
        throw new CodecException("truncated record");
    };

    private final Supplier<ByteBuffer> chunks;
    /** The number of bytes in chunks that have not been fetched yet. */
    private long unfetchedBytes;

    private byte[] bytes;
    private int end;
    private int position;

    /** The last bytes of the record, if they are in a separate array. Included in {@link #unfetchedBytes}. */
    private byte @Nullable [] trailer;

    public RecordReader(byte[] bytes, int offset, int length) {
        this.chunks = NO_CHUNKS;
        this.bytes = bytes;
        this.position = offset;
        this.end = offset + length;
    }

    /**
     * Creates a streaming reader that holds one chunk at a time. The chunks must be non-empty and total {@code length}
     * bytes. The supplier is only called while bytes remain.
     */
    public RecordReader(long length, Supplier<ByteBuffer> chunks) {
        this.chunks = chunks;
        this.unfetchedBytes = length;
        this.bytes = new byte[0];
    }

    public RecordReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /** Reads the remaining bytes of a heap buffer, without copying them or moving its position. */
    public static RecordReader of(ByteBuffer buffer) {
        return new RecordReader(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
    }

    /** Reads the output of {@link RecordWriter#finishWithChecksum}. Throws {@link CodecException} on a mismatch. */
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

    /** Appends an array to the input, unless null. A single {@link #getRaw} must read all of it, without copying. */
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

    /** Returns a reader for the next {@code length} bytes, and advances this reader past them. */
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

    /** Ensures that the next {@code count} bytes are buffered. */
    private void require(long count) {
        if (count > end - position) {
            if (count > remaining()) {
                throw new CodecException("truncated record");
            }
            fetchChunks(Math.toIntExact(count));
        }
    }

    /** Fetches chunks into a new array, because slices may still use the current one. */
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

    /** Skips {@code count} bytes, and returns their offset in {@link #bytes}. May replace that array. */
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

    /** Reads an element count. Rejects a count above the remaining bytes, so corrupt input cannot exhaust memory. */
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
        IdRangeSet set = new IdRangeSet();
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

    /** Reads and interns a string that many long-lived objects repeat, such as the name of a node or vhost. */
    public String getSharedText() {
        return getText().intern();
    }

    /** See {@link RecordWriter#putShortText}. */
    public String getShortText() {
        return readUtf8(getByte());
    }

    private String readUtf8(int count) {
        int start = skip(count);
        return count == 0 ? "" : LosslessUtf8.decode(bytes, start, count);
    }

    /** See {@link RecordWriter#putOptionalText}. */
    public @Nullable String getOptionalText() {
        return getFlag() ? getText() : null;
    }

    /** Reads an enum constant, stored as its ordinal in one byte. */
    public <E extends Enum<E>> E getEnum(E[] constants) {
        int ordinal = getByte();
        if (ordinal >= constants.length) {
            throw new CodecException("invalid enum ordinal " + ordinal);
        }
        return constants[ordinal];
    }

    /** Reads a version byte, and throws {@link CodecException#unknown} unless it has the expected value. */
    public void expectVersion(String fieldName, int expected) {
        int version = getByte();
        if (version != expected) {
            throw CodecException.unknown(fieldName, version);
        }
    }

    /** Checks that the whole record was read. Trailing bytes indicate an unknown format version. */
    public void expectEnd() {
        if (remaining() != 0) {
            throw new CodecException(remaining() + " unexpected trailing bytes");
        }
    }
}
