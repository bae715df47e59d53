package io.leveret.node.journal;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * The old and new positions of some of a stream's copied records. A file may hold over a million records, so each
 * position is stored as a varint of its difference from the previous one. Owned by the background thread.
 */
final class MovedRecords {
    final long stream;

    private final ByteArrayOutputStream differences = new ByteArrayOutputStream();
    private int count;
    private long lastOld;
    private long lastNew;

    MovedRecords(long stream) {
        this.stream = stream;
    }

    void add(long oldPosition, long newPosition) {
        putVarint(oldPosition - lastOld);
        putVarint(newPosition - lastNew);
        lastOld = oldPosition;
        lastNew = newPosition;
        count++;
    }

    /** Calls {@link ReclaimHandler#onRecordsMoved}. */
    void sendTo(ReclaimHandler handler, Runnable onDone) {
        ByteBuffer in = ByteBuffer.wrap(differences.toByteArray());
        long[] oldPositions = new long[count];
        long[] newPositions = new long[count];
        for (int i = 0; i < count; i++) {
            oldPositions[i] = getVarint(in) + (i == 0 ? 0 : oldPositions[i - 1]);
            newPositions[i] = getVarint(in) + (i == 0 ? 0 : newPositions[i - 1]);
        }
        handler.onRecordsMoved(stream, oldPositions, newPositions, onDone);
    }

    private void putVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            differences.write((int) rest | 0x80);
        }
        differences.write((int) rest);
    }

    private static long getVarint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
