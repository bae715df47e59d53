package io.leveret.node.journal;

/**
 * One file of the write-ahead log, filled by the writer thread. Once complete it is immutable, and the background
 * thread may reclaim it.
 */
final class WalFile {
    static final String PREFIX = "log-";

    final long sequence;
    final LogFile file;
    final StreamTable streams;
    /** End position of the records. Written only by the writer thread, and published through isComplete. */
    long end;

    volatile boolean isComplete;
    /** Whether recovery found unreadable records in this file. */
    boolean isCorrupt;

    WalFile(long sequence, LogFile file, StreamTable streams) {
        this.sequence = sequence;
        this.file = file;
        this.streams = streams;
        this.end = Positions.inLog(sequence, LogFileHeader.BYTES);
    }

    long start() {
        return Positions.inLog(sequence, LogFileHeader.BYTES);
    }

    static String name(long sequence) {
        return String.format(PREFIX + "%016x", sequence);
    }

    /**
     * The name of a spare file that is created while the given sequence is the newest. It differs from
     * {@link #spareName}, which the log file of that sequence gets when it is recycled.
     */
    static String freshName(long sequence) {
        return String.format("fresh-%016x", sequence);
    }

    static String spareName(long sequence) {
        return String.format("spare-%016x", sequence);
    }

    /** Whether the name is that of a spare file, which has no valid content. */
    static boolean isSpare(String name) {
        return name.startsWith("spare-") || name.startsWith("fresh-");
    }
}
