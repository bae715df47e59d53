package io.leveret.node.journal;

import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.TimeUnit;

/**
 * Sizes and limits of a journal.
 *
 * @param logFileBytes size of a write-ahead log file, which is preallocated and reused
 * @param maxLogFiles full log files above this number are reclaimed, which bounds log size and recovery time
 * @param segmentBytes size at which a segment is closed
 * @param maxBufferBytes number of unwritten bytes above which the journal is congested
 * @param maxGroupBytes maximum number of bytes written before the next fsync
 * @param copyBytesPerSecond rate limit for background copying; ignored when the log is far above its limit
 * @param maxSyncDelayNanos maximum time that an append waits for its fsync without a commit
 * @param isInherited whether another process may still write to the existing log files and segments, in which case the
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
    /** The write-ahead log may use up to an eighth of the disk. */
    private static final int DISK_DIVISOR = 8;

    public JournalSettings {
        if (logFileBytes < 4096 || logFileBytes > Positions.MAX_OFFSET / 2 || segmentBytes > Positions.MAX_OFFSET / 2) {
            throw new IllegalArgumentException("file sizes are 4 KiB to 512 MiB");
        }
        if (maxLogFiles < 1 || maxBufferBytes < 1 || maxGroupBytes < 1 || copyBytesPerSecond < 1) {
            throw new IllegalArgumentException("bounds are positive");
        }
    }

    /** Creates settings for a journal that owns its files exclusively. */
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

    /** Returns these settings for a journal whose files were linked by {@link JournalHandover}. */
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
     * Returns a node's defaults: 8 log files of 64 MiB, or fewer on a small disk. Reclaiming a file needs free space,
     * so the log must not fill the disk. The buffer is sized from the heap.
     */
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
}
