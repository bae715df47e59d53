package io.leveret.node.journal;

/**
 * One file of the write-ahead log. The writing thread fills it. A complete file never changes, and the background may
 * release it.
 */
final class WalFile {
    static final String PREFIX = "log-";

    final long sequence;
    final LogFile file;
    final StreamTable streams;
    /** The end of its records. Only the writing thread writes it; isComplete publishes it to other threads. */
    long end;

    volatile boolean isComplete;
    /** A restart found unreadable records in it. */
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
     * The name of a new spare file that was created while the log file of this sequence was the newest. It differs from
     * the name that this log file gets when it becomes a spare.
     */
    static String freshName(long sequence) {
        return String.format("fresh-%016x", sequence);
    }

    static String spareName(long sequence) {
        return String.format("spare-%016x", sequence);
    }

    /** Whether this is the name of a log file without valid content. */
    static boolean isSpare(String name) {
        return name.startsWith("spare-") || name.startsWith("fresh-");
    }
}
