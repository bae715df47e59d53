package io.leveret.node.journal;

import java.io.IOException;

/**
 * The layout of a position: 1 bit 0, 1 bit that is set for segments, 32 bits number of the file, 30 bits offset. So
 * there can be 4,294,967,295 log files in the life of a node, which is more than 200 PiB with the standard settings.
 */
final class Positions {
    static final int OFFSET_BITS = 30;
    static final long MAX_OFFSET = (1L << OFFSET_BITS) - 1;
    private static final long MAX_FILE_NUMBER = (1L << 32) - 1;
    private static final long SEGMENT_FLAG = 1L << 62;

    private Positions() {}

    /** Called before a file gets its number. */
    static void checkFileNumber(long number) throws IOException {
        if (number > MAX_FILE_NUMBER) {
            throw new IOException("the journal has used all of its " + MAX_FILE_NUMBER + " file numbers");
        }
    }

    static long inLog(long sequence, long offset) {
        return sequence << OFFSET_BITS | offset;
    }

    static long inSegment(long number, long offset) {
        return SEGMENT_FLAG | number << OFFSET_BITS | offset;
    }

    static boolean isInSegment(long position) {
        return (position & SEGMENT_FLAG) != 0;
    }

    /** The sequence of a log file, or the number of a segment. */
    static long fileNumber(long position) {
        return (position & ~SEGMENT_FLAG) >>> OFFSET_BITS;
    }

    static int offset(long position) {
        return (int) (position & MAX_OFFSET);
    }
}
