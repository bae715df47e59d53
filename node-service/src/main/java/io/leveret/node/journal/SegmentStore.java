package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages all segments, and appends to the last one. Streams share the segments, so reclaiming a log file takes one
 * segment fsync regardless of the number of streams. Revisit this if mixing long-lived and short-lived queues makes
 * compaction noticeable. Only the background thread writes; records may be looked up and discarded from any thread.
 *
 * <p>Copies become valid only when the manifest is committed: call {@link #force}, add the segment lengths to the
 * manifest, then commit it.
 */
final class SegmentStore {
    private static final int ENTRY_BYTES = Integer.BYTES + Integer.BYTES + 1;
    private static final int MAX_ENTRIES = 4096;

    private final FileStorage storage;
    private final int segmentBytes;
    private final boolean isInherited;
    private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();
    /** Segments with newly copied records that have not been committed to the manifest yet. */
    private final List<Segment> uncommitted = new ArrayList<>();

    private final List<Segment.Run> runs = new ArrayList<>();
    private final ByteBuffer entries = ByteBuffer.allocate(MAX_ENTRIES * (ENTRY_BYTES + Journal.MAX_META_BYTES));
    private long runStream;
    private int runMetaBytes;
    private int runEntryCount;
    private int runStart;
    private int runEnd;
    private long stamp;
    private @Nullable Segment current;
    /** The next segment number. Never reused while the node runs, so a stale position cannot hit another record. */
    private long nextNumber = 1;

    SegmentStore(FileStorage storage, JournalSettings settings) {
        this.storage = storage;
        this.segmentBytes = settings.segmentBytes();
        this.isInherited = settings.isInherited();
    }

    // ---- copying

    /** Sets the log position that is stored with subsequently copied records to show when they were copied. */
    void startCopying(long endOfLog) {
        stamp = endOfLog;
    }

    /** Copies a record and returns its new position. If this throws, nothing has been added. */
    long copy(long stream, int type, int metaBytes, ByteBuffer payload) throws IOException, FsyncFailedException {
        Segment segment = segmentFor(RecordFraming.HEADER_BYTES + payload.remaining());
        segment.data.flushIfDue();
        if (runEntryCount > 0 && (runStream != stream || runMetaBytes != metaBytes || runEntryCount == MAX_ENTRIES)) {
            endRun(segment);
        }
        ByteBuffer meta = payload.duplicate();
        meta.limit(meta.position() + metaBytes);
        int length = RecordFraming.HEADER_BYTES + payload.remaining();
        long position = segment.data.add(stream, type, metaBytes, payload);
        int offset = Positions.offset(position);
        if (runEntryCount == 0) {
            runStream = stream;
            runMetaBytes = metaBytes;
            runStart = offset;
        }
        entries.putInt(offset).putInt(length).put((byte) type).put(meta);
        runEnd = offset + RecordFraming.aligned(length);
        runEntryCount++;
        return position;
    }

    private void endRun(Segment segment) throws IOException, FsyncFailedException {
        if (runEntryCount == 0) {
            return;
        }
        ByteBuffer payload = ByteBuffer.allocate(16 + entries.position());
        payload.putLong(stamp).putInt(runMetaBytes).putInt(runEntryCount);
        payload.put(entries.flip());
        segment.index.add(runStream, RecordFraming.INDEX, 0, payload.flip());
        runs.add(new Segment.Run(runStream, runStart, runEnd, runEntryCount, runEntryCount));
        entries.clear();
        runEntryCount = 0;
        segment.index.flushIfDue();
    }

    private Segment segmentFor(int length) throws IOException, FsyncFailedException {
        Segment segment = current;
        if (segment != null && isFull(segment, length)) {
            endRun(segment);
            publishRuns(segment);
            segment.close();
            current = null;
            segment = null;
        }
        if (segment == null) {
            segment = create();
            current = segment;
        }
        if (!uncommitted.contains(segment)) {
            ByteBuffer mark = ByteBuffer.allocate(Long.BYTES).putLong(0, stamp);
            segment.data.add(0, RecordFraming.MARK, 0, mark);
            uncommitted.add(segment);
        }
        return segment;
    }

    /** Whether the data or the index is full. The index of very small records can be larger than the records. */
    private boolean isFull(Segment segment, int length) {
        boolean isEmpty = segment.data.end() <= LogFileHeader.BYTES + RecordFraming.MARK_BYTES;
        return !isEmpty && Math.max(segment.data.end() + length, segment.index.end()) > segmentBytes;
    }

    private Segment create() throws IOException, FsyncFailedException {
        long number = segments.isEmpty() ? nextNumber : Math.max(nextNumber, segments.lastKey() + 1);
        Positions.checkFileNumber(number);
        LogFile data = storage.open(Segment.dataName(number));
        LogFile index = storage.open(Segment.indexName(number));
        data.truncate(0);
        index.truncate(0);
        new LogFileHeader(LogFileHeader.SEGMENT, number, 0, 0).write(data);
        new LogFileHeader(LogFileHeader.INDEX, number, 0, 0).write(index);
        storage.syncDirectory();
        nextNumber = number + 1;
        Segment segment =
                new Segment(number, data, index, new Manifest.Extent(number, LogFileHeader.BYTES, LogFileHeader.BYTES));
        segments.put(number, segment);
        return segment;
    }

    private void publishRuns(Segment segment) {
        segment.add(runs.toArray(new Segment.Run[0]));
        runs.clear();
    }

    /** Fsyncs all copied records. Returns the segments that have been written since the last commit. */
    List<Segment> force() throws IOException, FsyncFailedException {
        Segment last = current;
        if (last != null) {
            endRun(last);
            publishRuns(last);
        }
        for (Segment segment : uncommitted) {
            segment.data.force();
            segment.index.force();
        }
        return List.copyOf(uncommitted);
    }

    /** Called after the copied records have been committed to the manifest. Starts a new batch. */
    void onCommitted() {
        uncommitted.clear();
    }

    // ---- thread-safe methods

    @Nullable
    LogFile find(long position) {
        Segment segment = segments.get(Positions.fileNumber(position));
        return segment == null ? null : segment.data.file();
    }

    void discard(long stream, long position) {
        Segment segment = segments.get(Positions.fileNumber(position));
        if (segment != null) {
            segment.discard(stream, Positions.offset(position));
        }
    }

    int count() {
        return segments.size();
    }

    long bytes() {
        long bytes = 0;
        for (Segment segment : segments.values()) {
            bytes += segment.data.end();
        }
        return bytes;
    }

    // ---- background thread only

    void drop(Set<Long> streams) {
        segments.values().forEach(segment -> segment.drop(streams));
    }

    /** The segment with the lowest ratio of live bytes, or null if none is worth rewriting. */
    @Nullable
    Segment sparsest() {
        Segment best = null;
        for (Segment segment : segments.values()) {
            if (segment.isSparse()
                    && (best == null
                            || (long) segment.liveBytes() * best.totalBytes()
                                    < (long) best.liveBytes() * segment.totalBytes())) {
                best = segment;
            }
        }
        return best;
    }

    void delete(Segment segment) throws IOException {
        segments.remove(segment.number);
        segment.data.file().delete();
        segment.index.file().delete();
    }

    // ---- recovery

    /** Replays the segment indexes, and deletes segment files that the manifest does not list. */
    void recover(Manifest manifest, RecoveryStreams streams, FileWindow window) throws IOException {
        if (manifest.isCorrupt()) {
            manifest.replaceSegments(extentsOnDisk());
        }
        for (Manifest.Extent extent : manifest.segments()) {
            Segment segment = new Segment(
                    extent.number(),
                    storage.open(Segment.dataName(extent.number())),
                    storage.open(Segment.indexName(extent.number())),
                    extent);
            SegmentRecovery recovery = new SegmentRecovery(segment, streams, window);
            segment.add(recovery.run(extent));
            segments.put(extent.number(), segment);
            // The last segment stays open, so that more records can be appended to it.
            if (current != null) {
                current.close();
            }
            current = segment;
            nextNumber = extent.number() + 1;
        }
        if (current != null && (manifest.isCorrupt() || isInherited)) {
            current.close();
            current = null;
        }
        for (String name : storage.list()) {
            int dash = name.indexOf('-');
            if ((name.startsWith("segment-") || name.startsWith("index-"))
                    && !segments.containsKey(Long.parseLong(name.substring(dash + 1), 16))) {
                storage.open(name).delete();
            }
        }
    }

    /** Replays the segment indexes while the journal is in use. */
    void replayIndexes(Manifest manifest, RecoveryStreams streams, FileWindow window) throws IOException {
        for (Manifest.Extent extent : manifest.segments()) {
            Segment segment = segments.get(extent.number());
            if (segment != null) {
                new SegmentRecovery(segment, streams, window).run(extent);
            }
        }
    }

    /**
     * Lists every segment on disk at its full length, because a corrupt manifest may omit some. Records that were
     * copied but not committed are harmless, since the originals are still in the log.
     */
    private List<Manifest.Extent> extentsOnDisk() throws IOException {
        List<Manifest.Extent> extents = new ArrayList<>();
        for (String name : storage.list()) {
            if (name.startsWith(Segment.DATA_PREFIX)) {
                long number = Long.parseLong(name.substring(Segment.DATA_PREFIX.length()), 16);
                int dataEnd = endOffset(storage.open(name));
                int indexEnd = endOffset(storage.open(Segment.indexName(number)));
                extents.add(new Manifest.Extent(number, dataEnd, indexEnd));
            }
        }
        return extents;
    }

    private static int endOffset(LogFile file) throws IOException {
        return (int) Math.min(file.size(), Positions.MAX_OFFSET);
    }
}
