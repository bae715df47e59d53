package io.leveret.node.setaside;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file of orphaned messages that were set aside from one replica: see docs/internals/formats.md. It skips
 * corrupt ranges, so that a bad sector loses only the messages in it. Not thread-safe. Holds one message at a time.
 */
final class MessageFile implements AutoCloseable {
    /** Size of a record's header: its length, the message's expiry time and its persistence flag. */
    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + 1;
    /** Upper limit for a valid record: larger than the largest possible body plus its properties. */
    private static final int MAX_RECORD_BYTES = 160 << 20;

    private static final int DEADLINE_BITS = 48;
    private static final int WINDOW_BYTES = 1 << 16;

    private final RandomAccessFile file;
    private final long size;
    private byte[] window = new byte[0];
    private long windowStart;
    private long offset;
    private long deadlineMillis;
    private int corruptRanges;

    MessageFile(Path path, long offset) throws IOException {
        this.file = new RandomAccessFile(path.toFile(), "r");
        this.size = file.length();
        this.offset = offset;
    }

    static void append(DataOutputStream out, Message message, long deadlineMillis) throws IOException {
        RecordWriter record = new RecordWriter();
        record.putFixedLong(deadlineMillis);
        record.putFlag(message.isPersistent());
        record.putText(message.exchange());
        record.putText(message.routingKey());
        record.putBytes(message.header());
        record.putBytes(message.body());
        byte[] sealed = record.finishWithChecksum();
        out.writeInt(sealed.length);
        out.write(sealed);
    }

    /** Returns the next intact message, or null at the end of the file. */
    @Nullable
    Message next() throws IOException {
        for (long position = offset; position < size; position++) {
            Message message = position + HEADER_BYTES <= size ? tryReadAt(position) : null;
            if (message != null) {
                return message;
            }
            corruptRanges += position == offset ? 1 : 0;
        }
        offset = size;
        return null;
    }

    /** Returns the message that starts at the given position and advances past it, or null if there is none. */
    private @Nullable Message tryReadAt(long position) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(read(position, HEADER_BYTES));
        int length = header.getInt();
        long deadline = header.getLong();
        // When scanning past corruption, this cheap check avoids computing a checksum at nearly every byte.
        boolean isPlausible = position == offset || deadline == Long.MAX_VALUE || deadline >>> DEADLINE_BITS == 0;
        if (!isPlausible
                || length < HEADER_BYTES
                || length > Math.min(MAX_RECORD_BYTES, size - position - Integer.BYTES)) {
            return null;
        }
        try {
            RecordReader in = RecordReader.ofChecksummed(read(position + Integer.BYTES, length));
            in.getFixedLong();
            boolean isPersistent = in.getFlag();
            Message message = new Message(in.getText(), in.getText(), in.getBytes(), in.getBytes(), isPersistent);
            offset = position + Integer.BYTES + length;
            deadlineMillis = deadline;
            return message;
        } catch (CodecException e) {
            return null;
        }
    }

    private byte[] read(long position, int length) throws IOException {
        if (length > WINDOW_BYTES) {
            return readFromDisk(position, length);
        }
        if (position < windowStart || position + length > windowStart + window.length) {
            window = readFromDisk(position, (int) Math.min(WINDOW_BYTES, size - position));
            windowStart = position;
        }
        int windowOffset = (int) (position - windowStart);
        return Arrays.copyOfRange(window, windowOffset, windowOffset + length);
    }

    private byte[] readFromDisk(long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.seek(position);
        file.readFully(bytes);
        return bytes;
    }

    /** When the last message read expires or, in a delay queue, becomes due. */
    long deadlineMillis() {
        return deadlineMillis;
    }

    /** The offset at which the next message is expected. */
    long offset() {
        return offset;
    }

    int corruptRanges() {
        return corruptRanges;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
