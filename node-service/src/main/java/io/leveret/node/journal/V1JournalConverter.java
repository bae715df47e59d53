package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts a version 1 journal to the current format. Version 1 records have no header checksum, and its manifest
 * stores each checkpoint as one block after the record.
 *
 * <p>Every record in the log, segments and indexes keeps its position, and unreadable ranges become holes. Normal
 * recovery later distinguishes a torn tail from corruption. Not thread-safe. Holds at most one record or checkpoint in
 * memory.
 */
public final class V1JournalConverter {
    private static final Logger LOG = LoggerFactory.getLogger(V1JournalConverter.class);
    private static final int VERSION = 1;
    private static final int PROGRESS_LOG_INTERVAL = 16;

    /** Converts the data stored by the stream owners, in place and without changing its length. */
    public interface PayloadConverter {
        /** Converts the payload of a log record in place, and returns the record's new type. */
        int convertRecord(long stream, int type, ByteBuffer payload);

        void convertCheckpoint(long stream, ByteBuffer state);
    }

    private final PayloadConverter converter;
    private final FileWindow window = FileWindow.withoutHeaderChecks();
    private final CheckpointAppender checkpointAppender = new CheckpointAppender();

    public V1JournalConverter(PayloadConverter converter) {
        this.converter = converter;
    }

    /** Whether the directory contains a version 1 journal, and no files of any other version. */
    public static boolean existsIn(Path directory) throws IOException {
        Map<String, Integer> versions = JournalVersions.read(directory);
        return Set.copyOf(versions.values()).equals(Set.of(VERSION));
    }

    /** Converts {@code from} into {@code to}, which is durable when this returns. The source is not modified. */
    public void convert(Path from, Path to) throws IOException {
        try (FileStorage source = new DiskStorage(from, 1);
                FileStorage target = new DiskStorage(to, 1)) {
            List<String> names = source.list();
            int converted = 0;
            for (String name : names) {
                if (JournalVersions.magic(name) != 0) {
                    convert(source.open(name), target.open(name));
                } else if (WalFile.isSpare(name)) {
                    // Recreate the spare file empty, because its name prevents its sequence number from being reused.
                    target.open(name);
                }
                if (++converted % PROGRESS_LOG_INTERVAL == 0) {
                    LOG.info("converted {} of {} files of the journal", converted, names.size());
                }
            }
            target.syncDirectory();
        } catch (FsyncFailedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void convert(LogFile from, LogFile to) throws IOException, FsyncFailedException {
        long magic = JournalVersions.magic(from.name());
        long number = Long.parseLong(from.name().substring(from.name().indexOf('-') + 1), 16);
        LogFileHeader header = LogFileHeader.read(from, magic, VERSION);
        if (header != null) {
            header.write(to);
        }
        window.reset();
        if (magic == LogFileHeader.MANIFEST) {
            copyManifest(from, to, Positions.inLog(number, 0));
        } else if (magic == LogFileHeader.LOG) {
            copyRecords(from, to, Positions.inLog(number, 0));
        } else {
            copyRecords(from, to, Positions.inSegment(number, 0));
        }
    }

    private void copyRecords(LogFile from, LogFile to, long base) throws IOException, FsyncFailedException {
        boolean isLog = !Positions.isInSegment(base);
        long size = from.size();
        long offset = LogFileHeader.BYTES;
        FileAppender out = new FileAppender(to, base, offset);
        while (offset >= 0 && offset < size) {
            ByteBuffer payload = window.readRecord(from, base, offset, FileWindow.BYTES);
            if (payload == null) {
                // A recycled log file ends with stale records, so searching only for MARK records is cheaper.
                offset = isLog
                        ? window.findMark(from, base, offset, size)
                        : window.findNextRecord(from, base, offset, size);
                out.skipTo(Math.max(offset, out.end()));
                continue;
            }
            int type = window.type();
            if (isLog && type <= Journal.MAX_TYPE) {
                type = converter.convertRecord(window.stream(), type, payload.slice());
            }
            offset += window.size();
            out.add(window.stream(), type, window.metaBytes(), payload);
            out.flushIfDue();
        }
        out.force();
    }

    private void copyManifest(LogFile from, LogFile to, long base) throws IOException, FsyncFailedException {
        long size = from.size();
        long offset = LogFileHeader.BYTES;
        FileAppender out = new FileAppender(to, base, offset);
        while (offset >= 0 && offset < size) {
            ByteBuffer payload = window.readRecord(from, base, offset, FileWindow.BYTES);
            if (payload == null) {
                offset = window.findNextRecord(from, base, offset, size);
                out.skipTo(out.end() + Long.BYTES);
            } else if (window.type() == RecordFraming.CHECKPOINT) {
                offset += window.size();
                offset += RecordFraming.aligned(copyCheckpoint(payload, from, offset, out));
            } else {
                offset += window.size();
                out.add(window.stream(), window.type(), 0, payload);
            }
        }
        out.force();
    }

    /** Copies the checkpoint whose state is at the given offset, and returns the length of the state. */
    private int copyCheckpoint(ByteBuffer head, LogFile from, long offset, FileAppender out)
            throws IOException, FsyncFailedException {
        long stream = window.stream();
        long coveredEnd = head.getLong();
        long minStamp = head.getLong();
        ByteBuffer state = ByteBuffer.allocate(head.getInt());
        from.read(state, offset);
        CRC32C crc = new CRC32C();
        crc.update(state.clear());
        if ((int) crc.getValue() == head.getInt()) {
            converter.convertCheckpoint(stream, state.clear());
            checkpointAppender.write(out, stream, coveredEnd, minStamp, sink -> sink.accept(state.clear()));
        } else {
            new Checkpoint(coveredEnd, minStamp, 0, 0, 0)
                    .withoutState(out.end())
                    .write(out, stream);
        }
        return state.capacity();
    }
}
