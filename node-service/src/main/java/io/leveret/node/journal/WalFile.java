package io.leveret.node.journal;

/** A write-ahead log file, filled by the writer thread. Once complete, it is immutable and can be reclaimed. */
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

    /** The name of a newly allocated spare log file. Recycled spare files use {@link #spareName} instead. */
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
