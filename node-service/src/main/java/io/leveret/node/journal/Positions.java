package io.leveret.node.journal;

import java.io.IOException;

/**
 * Encodes journal positions. From the highest bit: one zero bit, one bit that is set for segments, a 32-bit file number
 * and a 30-bit offset. A node can thus use 4,294,967,295 log files in its lifetime, more than 200 PiB with the default
 * settings.
 */
final class Positions {
    static final int OFFSET_BITS = 30;
    static final long MAX_OFFSET = (1L << OFFSET_BITS) - 1;
    private static final long MAX_FILE_NUMBER = (1L << 32) - 1;
    private static final long SEGMENT_FLAG = 1L << 62;

    private Positions() {}

    /** Checks that a new file's number fits into a position. */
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

    /** Returns the sequence number of the log file, or the number of the segment. */
    static long fileNumber(long position) {
        return (position & ~SEGMENT_FLAG) >>> OFFSET_BITS;
    }

    static int offset(long position) {
        return (int) (position & MAX_OFFSET);
    }
}
