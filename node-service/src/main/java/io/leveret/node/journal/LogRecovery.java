package io.leveret.node.journal;

import io.leveret.node.runtime.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the write-ahead log, oldest record first.
 *
 * <p>Each file header records where the previous file ends. Recovery follows this chain from the newest file to the
 * oldest, and ignores files outside it, which an earlier recovery truncated away. The last marker record, or a newer
 * file header, gives the fsynced position. An unreadable record below that position is corruption, and recovery resumes
 * at the next intact record. The lost record's header identifies its stream; if that is unreadable too, the file's
 * footer shows which streams are missing records. An unreadable record above the fsynced position is an incomplete
 * write, and the log ends there.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    /** Recovery state of one log file, including the end of its records, if known. */
    private static final class ScannedFile {
        final long sequence;
        final LogFile file;
        /** The journal position that corresponds to offset 0 of this file. */
        final long base;

        final int maxSize;
        final @Nullable LogFileHeader header;
        int end;
        boolean isEndKnown;
        boolean isCorrupt;
        /** End of the last corrupt range whose record headers are unreadable; 0 if there is none. */
        int unattributedEnd;

        ScannedFile(long sequence, LogFile file, @Nullable LogFileHeader header) throws IOException {
            this.sequence = sequence;
            this.file = file;
            this.header = header;
            this.base = Positions.inLog(sequence, 0);
            this.maxSize = (int) Math.min(file.size(), Positions.MAX_OFFSET);
            this.end = maxSize;
        }
    }

    private final FileStorage storage;
    private final RecoveryStreams streams;
    private final FileWindow window = new FileWindow();
    private final List<WalFile> recoveredFiles = new ArrayList<>();
    private final List<LogFile> unusedFiles = new ArrayList<>();
    private long maxSequence;
    private long durable;
    private long end;
    private long truncatedBytes;
    private long lastCorruptSequence;
    private boolean isTruncated;
    private List<ScannedFile> chain = List.of();
    private boolean isBeginningMissing;

    LogRecovery(FileStorage storage, RecoveryStreams streams) {
        this.storage = storage;
        this.streams = streams;
    }

    /** Finds the log files that follow the last reclaimed one. Must be called before {@link #read()}. */
    void findFiles(long reclaimedThrough) throws IOException {
        TreeMap<Long, ScannedFile> newestFirst = new TreeMap<>(Collections.reverseOrder());
        for (String name : storage.list()) {
            long sequence = parseSequence(name);
            maxSequence = Math.max(maxSequence, sequence);
            if (sequence == 0) {
                continue;
            }
            LogFile file = storage.open(name);
            if (name.equals(WalFile.name(sequence)) && sequence > reclaimedThrough) {
                newestFirst.put(sequence, new ScannedFile(sequence, file, LogFileHeader.read(file, LogFileHeader.LOG)));
            } else {
                unusedFiles.add(file);
            }
        }
        chain = buildChain(newestFirst, reclaimedThrough);
        findDurablePosition();
        end = Positions.inLog(reclaimedThrough, LogFileHeader.BYTES);
    }

    /** Whether the oldest expected log files are missing, as happens when the manifest has lost its last update. */
    boolean isBeginningMissing() {
        return isBeginningMissing;
    }

    void read() throws IOException {
        for (ScannedFile scanned : chain) {
            if (isTruncated) {
                unusedFiles.add(scanned.file);
            } else {
                read(scanned);
            }
        }
    }

    private static long parseSequence(String name) {
        int dash = name.indexOf('-');
        boolean isLog = name.startsWith("log-") || name.startsWith("spare-") || name.startsWith("fresh-");
        return isLog ? Long.parseLong(name.substring(dash + 1), 16) : 0;
    }

    /** Returns the files that form the log, oldest first, by following each header's link to the previous file. */
    private List<ScannedFile> buildChain(Map<Long, ScannedFile> newestFirst, long reclaimedThrough) throws IOException {
        List<ScannedFile> files = new ArrayList<>();
        long chainEnd = Long.MAX_VALUE;
        long expected = 0;
        for (ScannedFile scanned : newestFirst.values()) {
            boolean isInChain = scanned.sequence <= Positions.fileNumber(chainEnd);
            LogFileHeader header = scanned.header;
            boolean isHeaderValid = header != null && header.number() == scanned.sequence;
            if (!isInChain || (!isHeaderValid && !hasRecords(scanned))) {
                unusedFiles.add(scanned.file);
                continue;
            }
            if (scanned.sequence < expected) {
                streams.reportUnattributedCorruption(
                        "a write-ahead log file before number " + (expected + 1) + " is missing");
                lastCorruptSequence = Math.max(lastCorruptSequence, files.get(files.size() - 1).sequence);
            }
            if (scanned.sequence == Positions.fileNumber(chainEnd)) {
                scanned.end = Positions.offset(chainEnd);
                scanned.isEndKnown = true;
            }
            if (header != null && isHeaderValid) {
                chainEnd = header.previousEnd();
                expected = Positions.fileNumber(chainEnd);
            } else {
                streams.reportUnattributedCorruption("the header of " + scanned.file.name() + " is corrupt");
                lastCorruptSequence = Math.max(lastCorruptSequence, scanned.sequence);
                chainEnd = Positions.inLog(scanned.sequence - 1, Positions.MAX_OFFSET);
                expected = 0;
            }
            files.add(scanned);
        }
        if (files.isEmpty() && reclaimedThrough > 0) {
            streams.reportUnattributedCorruption("the write-ahead log is missing");
        } else if (expected > reclaimedThrough) {
            isBeginningMissing = true;
            lastCorruptSequence = Math.max(lastCorruptSequence, files.get(files.size() - 1).sequence);
        }
        Collections.reverse(files);
        return files;
    }

    private boolean hasRecords(ScannedFile scanned) throws IOException {
        return window.findNextRecord(scanned.file, scanned.base, 0, scanned.maxSize) >= 0;
    }

    private void findDurablePosition() throws IOException {
        for (int i = chain.size() - 1; i >= 0 && durable == 0; i--) {
            ScannedFile scanned = chain.get(i);
            long mark = 0;
            while (mark >= 0) {
                mark = window.findMark(scanned.file, scanned.base, mark, Math.min(scanned.end, scanned.maxSize));
                if (mark >= 0) {
                    durable = Math.max(durable, window.markDurablePosition());
                    mark += RecordFraming.MARK_BYTES;
                }
            }
            LogFileHeader header = scanned.header;
            if (header != null && header.number() == scanned.sequence) {
                durable = Math.max(durable, header.durable());
            }
        }
    }

    private void read(ScannedFile scanned) throws IOException {
        StreamTable table = new StreamTable();
        int offset = LogFileHeader.BYTES;
        while (offset < scanned.end) {
            long position = Positions.inLog(scanned.sequence, offset);
            ByteBuffer payload = window.readRecord(scanned.file, position);
            if (payload != null && window.type() == RecordFraming.FOOTER && !scanned.isEndKnown) {
                break;
            }
            if (payload != null) {
                offset += window.size();
                replayRecord(position, payload, table);
                continue;
            }
            if (position >= durable) {
                truncateTail(scanned, offset);
                break;
            }
            int next = skipCorruptRecord(scanned, offset, table);
            if (next < 0) {
                break;
            }
            offset = next;
        }
        if (scanned.unattributedEnd > 0) {
            markAffectedStreams(scanned, table);
        }
        WalFile file = new WalFile(scanned.sequence, scanned.file, table);
        file.end = Positions.inLog(scanned.sequence, offset);
        file.isComplete = true;
        file.isCorrupt = scanned.isCorrupt;
        recoveredFiles.add(file);
        end = file.end;
    }

    private void replayRecord(long position, ByteBuffer payload, StreamTable table) throws UnknownFormatException {
        int type = window.type();
        long stream = window.stream();
        if (type <= Journal.MAX_TYPE) {
            table.add(stream, position);
            streams.onLogRecord(position, window, payload);
        } else if (type == RecordFraming.DROP) {
            table.add(stream, Journal.NO_POSITION);
            streams.onDropInLog(stream, position);
        } else if (type != RecordFraming.MARK && type != RecordFraming.FOOTER) {
            throw new UnknownFormatException(WalFile.name(Positions.fileNumber(position)), "a record of type " + type);
        }
    }

    private void truncateTail(ScannedFile scanned, int offset) throws IOException {
        isTruncated = true;
        long mark = window.findMark(scanned.file, scanned.base, offset, Math.min(scanned.end, scanned.maxSize));
        truncatedBytes = mark < 0 ? 0 : mark - offset;
    }

    /**
     * Skips an unreadable record, and returns the offset at which to continue. Returns -1 if no record follows and the
     * file's end is unknown, because the next file's header is corrupt.
     */
    private int skipCorruptRecord(ScannedFile scanned, int offset, StreamTable table) throws IOException {
        boolean holdsDurableEnd = Positions.fileNumber(durable) == scanned.sequence;
        // Search only up to the fsynced position. Beyond it, a bad record is a torn write that ends the log.
        int limit = holdsDurableEnd
                ? Math.min(scanned.maxSize, Positions.offset(durable))
                : Math.min(scanned.end, scanned.maxSize);
        long position = Positions.inLog(scanned.sequence, offset);
        boolean isHeaderIntact = window.verifyHeader(scanned.file, scanned.base, offset, limit);
        int from = offset + (isHeaderIntact ? window.size() : Long.BYTES);
        if (isHeaderIntact) {
            onCorruptPayload(scanned, position, table);
        }
        int next = (int) window.findNextRecord(scanned.file, scanned.base, from, limit);
        if (next < 0 && !isHeaderIntact && !scanned.isEndKnown && !holdsDurableEnd) {
            return -1;
        }
        int end = next >= 0 ? next : Math.max(from, holdsDurableEnd ? limit : scanned.end);
        scanned.isCorrupt = true;
        lastCorruptSequence = Math.max(lastCorruptSequence, scanned.sequence);
        if (end > from || !isHeaderIntact) {
            LOG.error(
                    "journal file {} is corrupt from offset {} to {}",
                    scanned.file.name(),
                    isHeaderIntact ? from : offset,
                    end);
            scanned.unattributedEnd = end;
        }
        return end;
    }

    /** Handles a record whose header is intact but whose payload is corrupt. */
    private void onCorruptPayload(ScannedFile scanned, long position, StreamTable table) {
        long stream = window.stream();
        if (window.type() == RecordFraming.DROP) {
            table.add(stream, Journal.NO_POSITION);
            streams.onDropInLog(stream, position);
        } else if (window.type() <= Journal.MAX_TYPE) {
            LOG.error(
                    "journal file {} at offset {}: a record of stream {} is corrupt",
                    scanned.file.name(),
                    Positions.offset(position),
                    stream);
            table.add(stream, position);
            streams.reportCorruption(stream, position + 1, "a record in " + scanned.file.name() + " is corrupt");
        }
    }

    /** Reports corruption for each stream that has fewer readable records than the log file's footer lists. */
    private void markAffectedStreams(ScannedFile scanned, StreamTable table) throws IOException {
        String reason = "records in " + scanned.file.name() + " are unreadable";
        Map<Long, Integer> expected = scanned.isEndKnown
                ? LogFooter.read(window, scanned.file, Positions.inLog(scanned.sequence, scanned.end))
                : null;
        if (expected == null) {
            streams.reportUnattributedCorruption(reason + ", and the affected queues are unknown");
            return;
        }
        expected.forEach((stream, count) -> {
            if (table.count(stream) < count) {
                streams.reportCorruption(stream, Positions.inLog(scanned.sequence, scanned.unattributedEnd), reason);
            }
        });
    }

    /** Returns the log files that were replayed, oldest first. */
    List<WalFile> recoveredFiles() {
        return recoveredFiles;
    }

    /** Files that hold no valid records and can be reused. */
    List<LogFile> unusedFiles() {
        return unusedFiles;
    }

    long nextSequence() {
        return maxSequence + 1;
    }

    long end() {
        return end;
    }

    long truncatedBytes() {
        return truncatedBytes;
    }

    /** Returns the sequence number of the newest corrupt file, which should be reclaimed soon; 0 if there is none. */
    long lastCorruptSequence() {
        return lastCorruptSequence;
    }
}
