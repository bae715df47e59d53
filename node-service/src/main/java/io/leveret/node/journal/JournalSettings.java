package io.leveret.node.journal;

import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.TimeUnit;

/**
 * Sizes and limits of a journal.
 *
 * @param logFileBytes size of a write-ahead log file, which is preallocated and reused
 * @param maxLogFiles full log files above this number are released; this limits the log and the time of a recovery
 * @param segmentBytes a segment is closed when it reaches this size
 * @param maxBufferBytes the journal is congested when more bytes than this wait to be written
 * @param maxGroupBytes maximum number of bytes written before the next fsync
 * @param copyBytesPerSecond maximum rate of copying by the background; it does not apply when the log is far above its
 *     limit
 * @param maxSyncDelayNanos maximum time that an append waits for its fsync without a commit
 * @param isInherited another process may still write to the log files and segments that exist at the start, so the
 *     journal only reads and deletes them
 */
public record JournalSettings(
        int logFileBytes,
        int maxLogFiles,
        int segmentBytes,
        int maxBufferBytes,
        int maxGroupBytes,
        long copyBytesPerSecond,
        long maxSyncDelayNanos,
        boolean isInherited) {
    private static final int MIB = 1 << 20;
    private static final int MAX_LOG_FILES = 8;
    /** The log may take an eighth of the disk. */
    private static final int DISK_DIVISOR = 8;

    public JournalSettings {
        if (logFileBytes < 4096 || logFileBytes > Positions.MAX_OFFSET / 2 || segmentBytes > Positions.MAX_OFFSET / 2) {
            throw new IllegalArgumentException("file sizes are 4 KiB to 512 MiB");
        }
        if (maxLogFiles < 1 || maxBufferBytes < 1 || maxGroupBytes < 1 || copyBytesPerSecond < 1) {
            throw new IllegalArgumentException("bounds are positive");
        }
    }

    /** Settings of a journal that has its files for itself. */
    public JournalSettings(
            int logFileBytes,
            int maxLogFiles,
            int segmentBytes,
            int maxBufferBytes,
            int maxGroupBytes,
            long copyBytesPerSecond,
            long maxSyncDelayNanos) {
        this(
                logFileBytes,
                maxLogFiles,
                segmentBytes,
                maxBufferBytes,
                maxGroupBytes,
                copyBytesPerSecond,
                maxSyncDelayNanos,
                false);
    }

    /** The same sizes and limits for files that {@link JournalHandover} has linked. */
    public JournalSettings inherited() {
        return new JournalSettings(
                logFileBytes,
                maxLogFiles,
                segmentBytes,
                maxBufferBytes,
                maxGroupBytes,
                copyBytesPerSecond,
                maxSyncDelayNanos,
                true);
    }

    /**
     * The defaults of a node: 8 log files of 64 MiB, or fewer on a small disk. To release a file takes free space, so the log
     * must not fill the disk.
     *
     * @param diskBytes the size of the disk
     * @param heapBytes the size of the heap, where large records wait to be written */
    public static JournalSettings standard(long diskBytes, long heapBytes) {
        int bufferBytes = (int) HeapBudget.JOURNAL.bytesFor(heapBytes);
        int fileBytes = 64 * MIB;
        long fileCount = Math.max(1, Math.min(MAX_LOG_FILES, diskBytes / DISK_DIVISOR / fileBytes));
        return new JournalSettings(
                fileBytes,
                (int) fileCount,
                64 * MIB,
                bufferBytes,
                4 * MIB,
                64L * MIB,
                TimeUnit.MILLISECONDS.toNanos(100));
    }

    /** The defaults with a large disk and heap. */
    public static JournalSettings standard() {
        return standard(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Small files, for tests. */
    public static JournalSettings small() {
        return new JournalSettings(64 << 10, 2, 64 << 10, MIB, 256 << 10, 64L * MIB, TimeUnit.MILLISECONDS.toNanos(10));
    }
}
