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
 * Reads the write-ahead log, oldest record first.
 *
 * <p>Each file header names the end of the previous file. Recovery follows these from the newest file to the oldest,
 * and ignores files in between, because an earlier recovery cut them off. The last mark, or a newer header, gives the
 * durable position. An unreadable record below that position is damage: recovery goes on with the next record that is
 * intact. The header of the lost record tells whose it was. When that is unreadable, too, the footer of the file tells
 * which streams lack records. An unreadable record above the durable position is the torn tail, and the log ends there.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    /** A file of the log, and the end of its records as far as it is known. */
    private static final class ScannedFile {
        final long sequence;
        final LogFile file;
        /** The position of offset 0. */
        final long base;

        final int sizeMax;
        final @Nullable LogFileHeader header;
        int end;
        boolean isEndKnown;
        boolean isDamaged;
        /** The end of the last stretch whose records cannot be told by their headers; 0 for none. */
        int unknownBelow;

        ScannedFile(long sequence, LogFile file, @Nullable LogFileHeader header) throws IOException {
            this.sequence = sequence;
            this.file = file;
            this.header = header;
            this.base = Positions.inLog(sequence, 0);
            this.sizeMax = (int) Math.min(file.size(), Positions.OFFSET_MAX);
            this.end = sizeMax;
        }
    }

    private final FileStorage storage;
    private final RecoveryStreams streams;
    private final FileWindow window = new FileWindow();
    private final List<WalFile> found = new ArrayList<>();
    private final List<LogFile> unused = new ArrayList<>();
    private long sequenceMax;
    private long durable;
    private long end;
    private long cutBytes;
    private long damagedThrough;
    private boolean isCut;
    private List<ScannedFile> chain = List.of();
    private boolean isBeginningMissing;

    LogRecovery(FileStorage storage, RecoveryStreams streams) {
        this.storage = storage;
        this.streams = streams;
    }

    /**
     * Finds the files of the log. Before {@link #read()}.
     *
     * @param released files up to this sequence are no longer needed
     */
    void find(long released) throws IOException {
        TreeMap<Long, ScannedFile> parts = new TreeMap<>(Collections.reverseOrder());
        for (String name : storage.list()) {
            long sequence = sequence(name);
            sequenceMax = Math.max(sequenceMax, sequence);
            if (sequence == 0) {
                continue;
            }
            LogFile file = storage.open(name);
            if (name.equals(WalFile.name(sequence)) && sequence > released) {
                parts.put(sequence, new ScannedFile(sequence, file, LogFileHeader.read(file, LogFileHeader.LOG)));
            } else {
                unused.add(file);
            }
        }
        chain = chain(parts, released);
        findDurable();
        end = Positions.inLog(released, LogFileHeader.BYTES);
    }

    /** Whether files are missing behind the last released one. Perhaps they were released, and the manifest lost that. */
    boolean isBeginningMissing() {
        return isBeginningMissing;
    }

    /** Passes the records on. */
    void read() throws IOException {
        for (ScannedFile part : chain) {
            if (isCut) {
                unused.add(part.file);
            } else {
                read(part);
            }
        }
    }

    private static long sequence(String name) {
        int dash = name.indexOf('-');
        boolean isLog = name.startsWith("log-") || name.startsWith("spare-") || name.startsWith("fresh-");
        return isLog ? Long.parseLong(name.substring(dash + 1), 16) : 0;
    }

    /** The files that form the log, oldest first. */
    private List<ScannedFile> chain(Map<Long, ScannedFile> newestFirst, long released) throws IOException {
        List<ScannedFile> files = new ArrayList<>();
        long bound = Long.MAX_VALUE;
        long expected = 0;
        for (ScannedFile part : newestFirst.values()) {
            boolean isBelow = part.sequence <= Positions.file(bound);
            LogFileHeader header = part.header;
            boolean isSound = header != null && header.number() == part.sequence;
            if (!isBelow || (!isSound && !hasRecords(part))) {
                unused.add(part.file);
                continue;
            }
            if (part.sequence < expected) {
                streams.damageAll("a write-ahead log file before number " + (expected + 1) + " is missing");
                damagedThrough = Math.max(damagedThrough, files.get(files.size() - 1).sequence);
            }
            if (part.sequence == Positions.file(bound)) {
                part.end = Positions.offset(bound);
                part.isEndKnown = true;
            }
            if (header != null && isSound) {
                bound = header.previousEnd();
                expected = Positions.file(bound);
            } else {
                streams.damageAll("the header of " + part.file.name() + " is corrupt");
                damagedThrough = Math.max(damagedThrough, part.sequence);
                bound = Positions.inLog(part.sequence - 1, Positions.OFFSET_MAX);
                expected = 0;
            }
            files.add(part);
        }
        if (files.isEmpty() && released > 0) {
            streams.damageAll("the write-ahead log is missing");
        } else if (expected > released) {
            isBeginningMissing = true;
            damagedThrough = Math.max(damagedThrough, files.get(files.size() - 1).sequence);
        }
        Collections.reverse(files);
        return files;
    }

    private boolean hasRecords(ScannedFile part) throws IOException {
        return window.next(part.file, part.base, 0, part.sizeMax) >= 0;
    }

    private void findDurable() throws IOException {
        for (int i = chain.size() - 1; i >= 0 && durable == 0; i--) {
            ScannedFile part = chain.get(i);
            long at = 0;
            while (at >= 0) {
                at = window.findMark(part.file, part.base, at, Math.min(part.end, part.sizeMax));
                if (at >= 0) {
                    durable = Math.max(durable, window.markedDurable());
                    at += RecordFraming.MARK_BYTES;
                }
            }
            LogFileHeader header = part.header;
            if (header != null && header.number() == part.sequence) {
                durable = Math.max(durable, header.durable());
            }
        }
    }

    private void read(ScannedFile part) throws IOException {
        StreamTable table = new StreamTable();
        int offset = LogFileHeader.BYTES;
        while (offset < part.end) {
            long position = Positions.inLog(part.sequence, offset);
            ByteBuffer payload = window.record(part.file, position);
            if (payload != null && window.type() == RecordFraming.FOOTER && !part.isEndKnown) {
                break;
            }
            if (payload != null) {
                offset += window.size();
                take(position, payload, table);
                continue;
            }
            if (position >= durable) {
                cut(part, offset);
                break;
            }
            int next = skip(part, offset, table);
            if (next < 0) {
                break;
            }
            offset = next;
        }
        if (part.unknownBelow > 0) {
            findHurt(part, table);
        }
        WalFile file = new WalFile(part.sequence, part.file, table);
        file.end = Positions.inLog(part.sequence, offset);
        file.isComplete = true;
        file.isDamaged = part.isDamaged;
        found.add(file);
        end = file.end;
    }

    private void take(long position, ByteBuffer payload, StreamTable table) throws UnknownFormatException {
        int type = window.type();
        long stream = window.stream();
        if (type <= Journal.TYPE_MAX) {
            table.add(stream, position);
            streams.inLog(position, window, payload);
        } else if (type == RecordFraming.DROP) {
            table.add(stream, Journal.NOWHERE);
            streams.drop(stream, position);
        } else if (type != RecordFraming.MARK && type != RecordFraming.FOOTER) {
            throw new UnknownFormatException(WalFile.name(Positions.file(position)), "a record of type " + type);
        }
    }

    private void cut(ScannedFile part, int offset) throws IOException {
        isCut = true;
        long at = window.findMark(part.file, part.base, offset, Math.min(part.end, part.sizeMax));
        cutBytes = at < 0 ? 0 : at - offset;
    }

    /**
     * Passes over an unreadable record. Returns the offset of the next one, or -1 when the file had no more: the header
     * of the next file, which would tell, is damaged.
     */
    private int skip(ScannedFile part, int offset, StreamTable table) throws IOException {
        boolean isLast = Positions.file(durable) == part.sequence;
        // Behind the durable position an unreadable record is the torn tail, and nothing behind that counts.
        int limit = isLast ? Math.min(part.sizeMax, Positions.offset(durable)) : Math.min(part.end, part.sizeMax);
        long position = Positions.inLog(part.sequence, offset);
        boolean isKnown = window.isHeaderIntact(part.file, part.base, offset, limit);
        int from = offset + (isKnown ? window.size() : Long.BYTES);
        if (isKnown) {
            lose(part, position, table);
        }
        int next = (int) window.next(part.file, part.base, from, limit);
        if (next < 0 && !isKnown && !part.isEndKnown && !isLast) {
            return -1;
        }
        int end = next >= 0 ? next : Math.max(from, isLast ? limit : part.end);
        part.isDamaged = true;
        damagedThrough = Math.max(damagedThrough, part.sequence);
        if (end > from || !isKnown) {
            LOG.error(
                    "journal file {} is corrupt from offset {} to {}", part.file.name(), isKnown ? from : offset, end);
            part.unknownBelow = end;
        }
        return end;
    }

    /** Only the payload of this record is damaged. */
    private void lose(ScannedFile part, long position, StreamTable table) {
        long stream = window.stream();
        if (window.type() == RecordFraming.DROP) {
            table.add(stream, Journal.NOWHERE);
            streams.drop(stream, position);
        } else if (window.type() <= Journal.TYPE_MAX) {
            LOG.error(
                    "journal file {} at offset {}: a record of stream {} is corrupt",
                    part.file.name(),
                    Positions.offset(position),
                    stream);
            table.add(stream, position);
            streams.damage(stream, position + 1, "a record in " + part.file.name() + " is corrupt");
        }
    }

    /** Finds the streams with fewer records than the footer says. */
    private void findHurt(ScannedFile part, StreamTable table) throws IOException {
        String why = "records in " + part.file.name() + " are unreadable";
        Map<Long, Integer> expected =
                part.isEndKnown ? LogFooter.read(window, part.file, Positions.inLog(part.sequence, part.end)) : null;
        if (expected == null) {
            streams.damageAll(why + ", and the affected queues are unknown");
            return;
        }
        expected.forEach((stream, count) -> {
            if (table.count(stream) < count) {
                streams.damage(stream, Positions.inLog(part.sequence, part.unknownBelow), why);
            }
        });
    }

    /** The files with records, oldest first. */
    List<WalFile> found() {
        return found;
    }

    /** Files without records, which can be reused. */
    List<LogFile> unused() {
        return unused;
    }

    long nextSequence() {
        return sequenceMax + 1;
    }

    /** The end of the log. */
    long end() {
        return end;
    }

    long cutBytes() {
        return cutBytes;
    }

    /** The sequence of the newest file with damage, which should be released soon; 0 for none. */
    long damagedThrough() {
        return damagedThrough;
    }
}
