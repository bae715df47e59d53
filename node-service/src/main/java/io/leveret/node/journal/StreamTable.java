package io.leveret.node.journal;

import java.util.Arrays;

/**
 * Tracks the record count and last position of each stream in one log file. An open-addressing hash table over
 * primitive arrays. It is updated for every record, so it caches the most recently used slot.
 */
final class StreamTable {
    private static final int MIN_CAPACITY = 16;

    private long[] streams = new long[MIN_CAPACITY];
    private long[] lastPositions = new long[MIN_CAPACITY];
    /** Record count per slot. 0 marks a free slot. */
    private int[] counts = new int[MIN_CAPACITY];

    private int size;
    private int lastUsedSlot;

    /** Counts a record. A position of {@link Journal#NO_POSITION} leaves the last position unchanged. */
    void add(long stream, long position) {
        int slot = lastUsedSlot;
        if (counts[slot] == 0 || streams[slot] != stream) {
            slot = slot(stream);
            if (counts[slot] == 0 && size >= streams.length / 2) {
                grow();
                slot = slot(stream);
            }
            lastUsedSlot = slot;
        }
        if (counts[slot] == 0) {
            size++;
            streams[slot] = stream;
            lastPositions[slot] = Journal.NO_POSITION;
        }
        counts[slot]++;
        if (position != Journal.NO_POSITION) {
            lastPositions[slot] = position;
        }
    }

    int count(long stream) {
        return counts[slot(stream)];
    }

    /** The position of the last record that the stream's owner appended, or {@link Journal#NO_POSITION}. */
    long lastPosition(long stream) {
        int slot = slot(stream);
        return counts[slot] == 0 ? Journal.NO_POSITION : lastPositions[slot];
    }

    /** The streams, in ascending order. */
    long[] streams() {
        long[] result = new long[size];
        int next = 0;
        for (int slot = 0; slot < streams.length; slot++) {
            if (counts[slot] != 0) {
                result[next++] = streams[slot];
            }
        }
        Arrays.sort(result);
        return result;
    }

    private int slot(long stream) {
        int mask = streams.length - 1;
        long hash = stream * 0x9E3779B97F4A7C15L;
        int slot = (int) (hash >>> 32) & mask;
        while (counts[slot] != 0 && streams[slot] != stream) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    private void grow() {
        long[] oldStreams = streams;
        long[] oldLastPositions = lastPositions;
        int[] oldCounts = counts;
        streams = new long[oldStreams.length * 2];
        lastPositions = new long[streams.length];
        counts = new int[streams.length];
        for (int oldSlot = 0; oldSlot < oldStreams.length; oldSlot++) {
            if (oldCounts[oldSlot] != 0) {
                int slot = slot(oldStreams[oldSlot]);
                streams[slot] = oldStreams[oldSlot];
                lastPositions[slot] = oldLastPositions[oldSlot];
                counts[slot] = oldCounts[oldSlot];
            }
        }
    }
}
