package io.leveret.node.broker.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A growing array of bytes with the forms that our records are made of. Numbers of fixed width are big-endian, text is UTF-8.
 * Reusable: {@link #reset()} keeps the memory. A writer with a sink hands its bytes on in pieces, so that the whole may
 * be larger than memory. One thread.
 */
public final class RecordWriter {
    private static final int FIRST_BYTES = 256;
    private static final int DOUBLED_BYTES_MAX = 1 << 20;

    private final int pieceBytes;
    private final @Nullable Consumer<ByteBuffer> sink;
    private byte[] bytes;
    private int length;

    public RecordWriter() {
        this(FIRST_BYTES);
    }

    public RecordWriter(int capacity) {
        this(new byte[capacity], Integer.MAX_VALUE, null);
    }

    /**
     * A writer that keeps at most one piece in memory. Call {@link #flush} at the end.
     *
     * @param pieceBytes the maximum size of a piece, unless a single array is larger
     * @param sink gets the pieces in order; each is valid during the call only
     */
    public RecordWriter(int pieceBytes, Consumer<ByteBuffer> sink) {
        this(new byte[Math.min(pieceBytes, FIRST_BYTES)], pieceBytes, sink);
    }

    private RecordWriter(byte[] bytes, int pieceBytes, @Nullable Consumer<ByteBuffer> sink) {
        this.bytes = bytes;
        this.pieceBytes = pieceBytes;
        this.sink = sink;
    }

    /** Hands the last piece to the sink, if there is one. */
    public void flush() {
        if (sink != null && length > 0) {
            sink.accept(view());
            length = 0;
        }
    }

    public void reset() {
        length = 0;
    }

    /** The number of written bytes, without those that the sink has. */
    public int length() {
        return length;
    }

    /** The written bytes, without a copy. They are valid until the next write. */
    public ByteBuffer view() {
        return ByteBuffer.wrap(bytes, 0, length);
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    /** The written bytes, followed by their CRC-32C. */
    public byte[] sealed() {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        putFixedInt((int) crc.getValue());
        return toByteArray();
    }

    public void putByte(int value) {
        require(1);
        bytes[length++] = (byte) value;
    }

    public void putFlag(boolean value) {
        putByte(value ? 1 : 0);
    }

    public void putFixedInt(int value) {
        require(Integer.BYTES);
        ByteBuffer.wrap(bytes).putInt(length, value);
        length += Integer.BYTES;
    }

    public void putFixedLong(long value) {
        require(Long.BYTES);
        ByteBuffer.wrap(bytes).putLong(length, value);
        length += Long.BYTES;
    }

    /**
     * Writes an unsigned number with seven bits in each byte, the lowest bits first. So small numbers are short, and
     * all 64 bits can be used.
     */
    public void putVar(long value) {
        require(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[length++] = (byte) rest;
    }

    public void putId(MessageId id) {
        putVar(id.epoch());
        putVar(id.index());
    }

    /**
     * Writes the runs of a set, each as the difference to the run before. Runs of one epoch that are close together
     * take two or three bytes.
     */
    public void putRuns(IdRangeSet ids) {
        putVar(ids.runCount());
        long[] before = {0, 0};
        ids.forEachRun((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            putVar(fromEpoch - before[0]);
            putVar(fromEpoch == before[0] ? fromIndex - before[1] : fromIndex);
            putVar(toEpoch - fromEpoch);
            putVar(toEpoch == fromEpoch ? toIndex - fromIndex : toIndex);
            before[0] = toEpoch;
            before[1] = toIndex;
        });
    }

    /** Writes the number of elements, and each of them. */
    public <T> void putList(Collection<T> elements, BiConsumer<RecordWriter, T> element) {
        putVar(elements.size());
        elements.forEach(each -> element.accept(this, each));
    }

    public void putBytes(byte[] value) {
        putVar(value.length);
        putRaw(value, 0, value.length);
    }

    public void putRaw(byte[] value, int offset, int count) {
        require(count);
        System.arraycopy(value, offset, bytes, length, count);
        length += count;
    }

    public void putBuffer(ByteBuffer source) {
        int count = source.remaining();
        require(count);
        source.get(bytes, length, count);
        length += count;
    }

    public void putText(String value) {
        putBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a text of at most 255 bytes, after one byte with their number. */
    public void putShortText(String value) {
        byte[] text = value.getBytes(StandardCharsets.UTF_8);
        putByte(text.length);
        putRaw(text, 0, text.length);
    }

    /** Writes a flag, and the text if there is one. */
    public void putOptionalText(@Nullable String value) {
        putFlag(value != null);
        if (value != null) {
            putText(value);
        }
    }

    private void require(int more) {
        if (bytes.length - length < more) {
            makeRoom(more);
        }
    }

    private void makeRoom(int more) {
        if ((long) length + more > pieceBytes) {
            flush();
        }
        if (bytes.length - length < more) {
            // Doubling a large array would need more memory than a small heap has.
            int growth = bytes.length < DOUBLED_BYTES_MAX ? bytes.length : bytes.length / 4;
            bytes = Arrays.copyOf(bytes, Math.max(length + more, bytes.length + growth));
        }
    }
}
