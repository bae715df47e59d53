package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The on-disk write-ahead log, which holds the recent records. The writer thread loops: take the pending chunks, write
 * them, fsync once, notify the listeners. The next group of records accumulates during the fsync (group commit).
 *
 * <p>A group is written in order, and an older file is fsynced before a newer one is written. After a crash, the log
 * therefore holds everything up to the last fsync, and possibly some pages of the next group. Each chunk starts with a
 * MARK record that holds the durable position. An unreadable record below that position is corruption, and one above it
 * is a torn tail.
 */
final class WriteAheadLog {
    private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);

    static final byte[] ZEROS = new byte[64 << 10];

    /** The deletion of a journal stream, with the log position of the record that deleted it. */
    record Drop(long stream, long position) {}

    private final FileStorage storage;
    private final AppendBuffer buffer;
    private final ConcurrentSkipListMap<Long, WalFile> files = new ConcurrentSkipListMap<>();
    private final ConcurrentLinkedQueue<LogFile> spares = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Drop> drops = new ConcurrentLinkedQueue<>();
    private final GroupCounters counters;
    private final int maxGroupBytes;
    private final int fileBytes;
    private final int extensionBytes;

    private @Nullable WalFile current;
    /** The offset up to which the current file has been preallocated. */
    private long preallocatedBytes;
    /** The next file while it is being prepared. Retained so that a failed attempt can be retried. */
    private @Nullable LogFile nextFile;

    private List<Chunk> group = List.of();
    private int chunksWritten;
    /** The position of the last mark written by {@link #markEnd}. */
    private long markedEnd;

    private volatile long durable;

    WriteAheadLog(FileStorage storage, AppendBuffer buffer, JournalSettings settings, GroupCounters counters) {
        this.storage = storage;
        this.buffer = buffer;
        this.maxGroupBytes = settings.maxGroupBytes();
        this.fileBytes = settings.logFileBytes();
        this.extensionBytes = Math.min(ZEROS.length, fileBytes / 4);
        this.counters = counters;
    }

    /**
     * Registers the recovered files, and starts a new file whose header declares them durable. They are fsynced first,
     * because after a kill their last records may exist only in the page cache.
     */
    void start(List<WalFile> recoveredFiles, long sequence, long recoveredEnd) throws IOException {
        recoveredFiles.forEach(file -> files.put(file.sequence, file));
        durable = recoveredEnd;
        try {
            for (WalFile file : recoveredFiles) {
                force(file.file);
            }
            startFile(sequence, recoveredEnd, recoveredEnd);
        } catch (FsyncFailedException e) {
            throw new IOException(e);
        }
        durable = Positions.inLog(sequence, LogFileHeader.BYTES);
        buffer.start(sequence, recoveredEnd);
    }

    /** The files, oldest first, including the one that is being written. */
    ConcurrentSkipListMap<Long, WalFile> files() {
        return files;
    }

    ConcurrentLinkedQueue<LogFile> spares() {
        return spares;
    }

    /** Stream deletions in log order, for the background thread. Each is enqueued before its log file is complete. */
    ConcurrentLinkedQueue<Drop> drops() {
        return drops;
    }

    boolean hasPendingGroup() {
        return !group.isEmpty();
    }

    long durable() {
        return durable;
    }

    /**
     * Writes and fsyncs one group of pending records. Returns false if nothing is pending. If it throws, none of the
     * group's records has been confirmed, and the next call retries the same group.
     */
    boolean writeGroup() throws IOException, FsyncFailedException {
        if (group.isEmpty()) {
            group = buffer.takeGroup(maxGroupBytes);
            chunksWritten = 0;
        }
        if (group.isEmpty()) {
            return false;
        }
        long bytes = 0;
        long start = counters.now();
        while (chunksWritten < group.size()) {
            Chunk chunk = group.get(chunksWritten);
            bytes += chunk.usedBytes;
            write(chunk);
            chunksWritten++;
        }
        long elapsed = counters.now() - start;
        long end = group.get(group.size() - 1).end();
        buffer.onGroupWritten();
        WalFile file = current;
        if (file != null) {
            force(file.file);
        }
        group = List.of();
        durable = end;
        counters.recordGroup(bytes, elapsed);
        return true;
    }

    /**
     * Appends a MARK record with the durable position to an idle log, without an fsync. Otherwise recovery could
     * mistake corruption in the last write for a torn tail, and truncate confirmed records. The next write overwrites
     * the mark.
     */
    void markEnd() {
        WalFile file = current;
        if (file == null || markedEnd == file.end || file.end != durable) {
            return;
        }
        ByteBuffer mark = ByteBuffer.allocate(RecordFraming.MARK_BYTES);
        RecordFraming.putHeader(mark, 0, RecordFraming.MARK_LENGTH, 0, RecordFraming.MARK, 0);
        mark.putLong(RecordFraming.HEADER_BYTES, durable);
        RecordFraming.seal(mark, 0, file.end);
        try {
            file.file.write(mark.clear(), Positions.offset(file.end));
            markedEnd = file.end;
        } catch (IOException e) {
            // Safe to ignore: the mark only helps recovery, and the next regular write reports any disk error.
            LOG.debug("cannot mark the end of the log", e);
        }
    }

    private void write(Chunk chunk) throws IOException, FsyncFailedException {
        WalFile file = current;
        long sequence = Positions.fileNumber(chunk.position);
        if (file == null || file.sequence != sequence) {
            if (file != null) {
                complete(file);
            }
            file = startFile(sequence, chunk.previousEnd, durable);
        }
        ByteBuffer bytes = chunk.bytes.duplicate();
        if (!chunk.isSealed) {
            seal(chunk, bytes, file.streams);
            chunk.isSealed = true;
        }
        file.file.write(bytes.limit(chunk.usedBytes).position(0), Positions.offset(chunk.position));
        file.end = chunk.end();
        // Larger writes would use up the zeros too soon to gain from them.
        if (chunk.usedBytes <= extensionBytes / 4) {
            preallocateAhead(file);
        }
    }

    /**
     * Extends a file that was started without a spare, such as a new node's first. Otherwise each fsync would also have
     * to write the file's new size.
     */
    private void preallocateAhead(WalFile file) {
        int offset = Positions.offset(file.end);
        if (offset < preallocatedBytes || offset > fileBytes - extensionBytes) {
            return;
        }
        preallocatedBytes = (long) offset + extensionBytes;
        try {
            file.file.write(ByteBuffer.wrap(ZEROS, 0, extensionBytes), offset);
        } catch (IOException e) {
            // Safe to ignore: the records are written, and the next regular write reports any disk error.
            LOG.debug("cannot preallocate the log", e);
        }
    }

    private void seal(Chunk chunk, ByteBuffer bytes, StreamTable streams) {
        bytes.putLong(RecordFraming.HEADER_BYTES, durable);
        int offset = 0;
        while (offset < chunk.usedBytes) {
            long position = chunk.position + offset;
            int size = RecordFraming.aligned(RecordFraming.length(bytes, offset));
            int type = RecordFraming.type(bytes, offset);
            if (type <= Journal.MAX_TYPE) {
                streams.add(RecordFraming.stream(bytes, offset), position);
            } else if (type == RecordFraming.DROP) {
                streams.add(RecordFraming.stream(bytes, offset), Journal.NO_POSITION);
                drops.add(new Drop(RecordFraming.stream(bytes, offset), position));
            }
            bytes.clear();
            RecordFraming.seal(bytes, offset, position);
            bytes.clear();
            offset += size;
        }
    }

    /** Writes the footer, which lets recovery determine which streams had records in a corrupt range of the file. */
    private void complete(WalFile file) throws IOException, FsyncFailedException {
        LogFooter.write(file);
        force(file.file);
        file.isComplete = true;
    }

    /**
     * Starts a new file. The header is fsynced before any record is written, so records after an unreadable header
     * prove that the header is corrupt, not torn.
     */
    private WalFile startFile(long sequence, long previousEnd, long durableEnd)
            throws IOException, FsyncFailedException {
        Positions.checkFileNumber(sequence);
        LogFile next = nextFile;
        if (next == null) {
            LogFile spare = spares.poll();
            next = spare == null ? storage.open(WalFile.name(sequence)) : spare;
            nextFile = next;
        }
        if (!next.name().equals(WalFile.name(sequence))) {
            next.renameTo(WalFile.name(sequence));
        }
        storage.syncDirectory();
        new LogFileHeader(LogFileHeader.LOG, sequence, previousEnd, durableEnd).write(next);
        force(next);
        preallocatedBytes = next.size();
        WalFile file = new WalFile(sequence, next, new StreamTable());
        files.put(sequence, file);
        current = file;
        nextFile = null;
        return file;
    }

    private void force(LogFile file) throws FsyncFailedException {
        long start = counters.now();
        file.forceOrFail();
        counters.recordFsync(counters.now() - start);
    }

    int completeFileCount() {
        int count = 0;
        for (Map.Entry<Long, WalFile> entry : files.entrySet()) {
            if (entry.getValue().isComplete) {
                count++;
            }
        }
        return count;
    }
}
