package io.leveret.node.broker.message;

import io.leveret.model.LosslessUtf8;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A growable buffer that encodes the primitives of the record formats: big-endian numbers and {@link LosslessUtf8}.
 * {@link #reset()} keeps the array. With a sink it emits chunks, so the output may exceed memory. Not thread-safe.
 */
public final class RecordWriter {
    private static final int INITIAL_CAPACITY = 256;
    private static final int MAX_DOUBLING_BYTES = 1 << 20;

    private final int chunkBytes;
    private final @Nullable Consumer<ByteBuffer> sink;
    private byte[] bytes;
    private int length;

    public RecordWriter() {
        this(INITIAL_CAPACITY);
    }

    public RecordWriter(int capacity) {
        this(new byte[capacity], Integer.MAX_VALUE, null);
    }

    /**
     * Creates a streaming writer; call {@link #flush} at the end. The sink receives the chunks in order, each valid
     * only during the call. A chunk exceeds {@code chunkBytes} only if a single array does.
     */
    public RecordWriter(int chunkBytes, Consumer<ByteBuffer> sink) {
        this(new byte[Math.min(chunkBytes, INITIAL_CAPACITY)], chunkBytes, sink);
    }

    private RecordWriter(byte[] bytes, int chunkBytes, @Nullable Consumer<ByteBuffer> sink) {
        this.bytes = bytes;
        this.chunkBytes = chunkBytes;
        this.sink = sink;
    }

    /** Passes the buffered bytes to the sink, if there is one. */
    public void flush() {
        if (sink != null && length > 0) {
            sink.accept(view());
            length = 0;
        }
    }

    public void reset() {
        length = 0;
    }

    /** Returns the number of bytes written, excluding those already flushed to the sink. */
    public int length() {
        return length;
    }

    /** Returns the written bytes without copying them. The view is valid until the next write. */
    public ByteBuffer view() {
        return ByteBuffer.wrap(bytes, 0, length);
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    /** Appends the CRC-32C of the written bytes, and returns a copy of the result. */
    public byte[] finishWithChecksum() {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        putFixedInt((int) crc.getValue());
        return toByteArray();
    }

    public void putByte(int value) {
        ensureCapacity(1);
        bytes[length++] = (byte) value;
    }

    public void putFlag(boolean value) {
        putByte(value ? 1 : 0);
    }

    public void putFixedInt(int value) {
        ensureCapacity(Integer.BYTES);
        ByteBuffer.wrap(bytes).putInt(length, value);
        length += Integer.BYTES;
    }

    public void putFixedLong(long value) {
        ensureCapacity(Long.BYTES);
        ByteBuffer.wrap(bytes).putLong(length, value);
        length += Long.BYTES;
    }

    /** Writes an unsigned 64-bit varint: seven bits per byte, least significant first. */
    public void putVarint(long value) {
        ensureCapacity(10);
        long remainingBits = value;
        while ((remainingBits & ~0x7FL) != 0) {
            bytes[length++] = (byte) (remainingBits | 0x80);
            remainingBits >>>= 7;
        }
        bytes[length++] = (byte) remainingBits;
    }

    public void putId(MessageId id) {
        putVarint(id.epoch());
        putVarint(id.index());
    }

    /** Writes the delta-encoded ranges of a set. Nearby ranges in one epoch take only a few bytes each. */
    public void putRanges(IdRangeSet ids) {
        putVarint(ids.rangeCount());
        long[] previousEnd = {0, 0};
        ids.forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            putVarint(fromEpoch - previousEnd[0]);
            putVarint(fromEpoch == previousEnd[0] ? fromIndex - previousEnd[1] : fromIndex);
            putVarint(toEpoch - fromEpoch);
            putVarint(toEpoch == fromEpoch ? toIndex - fromIndex : toIndex);
            previousEnd[0] = toEpoch;
            previousEnd[1] = toIndex;
        });
    }

    /** Writes the element count, followed by the elements. */
    public <T> void putList(Collection<T> elements, BiConsumer<RecordWriter, T> elementWriter) {
        putVarint(elements.size());
        elements.forEach(element -> elementWriter.accept(this, element));
    }

    public void putBytes(byte[] value) {
        putVarint(value.length);
        putRaw(value, 0, value.length);
    }

    public void putRaw(byte[] value, int offset, int count) {
        ensureCapacity(count);
        System.arraycopy(value, offset, bytes, length, count);
        length += count;
    }

    public void putBuffer(ByteBuffer source) {
        int count = source.remaining();
        ensureCapacity(count);
        source.get(bytes, length, count);
        length += count;
    }

    public void putText(String value) {
        putBytes(LosslessUtf8.encode(value));
    }

    /** Writes a string of at most 255 bytes, prefixed by a one-byte length. */
    public void putShortText(String value) {
        byte[] text = LosslessUtf8.encode(value);
        putByte(text.length);
        putRaw(text, 0, text.length);
    }

    /** Writes a presence flag, followed by the string unless it is null. */
    public void putOptionalText(@Nullable String value) {
        putFlag(value != null);
        if (value != null) {
            putText(value);
        }
    }

    private void ensureCapacity(int extraBytes) {
        if (bytes.length - length < extraBytes) {
            flushOrGrow(extraBytes);
        }
    }

    private void flushOrGrow(int extraBytes) {
        if ((long) length + extraBytes > chunkBytes) {
            flush();
        }
        if (bytes.length - length < extraBytes) {
            // Doubling a large array could exhaust a small heap.
            int growth = bytes.length < MAX_DOUBLING_BYTES ? bytes.length : bytes.length / 4;
            bytes = Arrays.copyOf(bytes, Math.max(length + extraBytes, bytes.length + growth));
        }
    }
}
