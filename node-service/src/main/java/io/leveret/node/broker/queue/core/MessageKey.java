package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * A message's deduplication key, as the leader adds it to the {@link KeyWindow}.
 *
 * @param high the upper half of the key's 128-bit digest
 * @param expiresAtMillis a wall-clock deadline, {@link LiveMessage#NEVER} or {@link #WHILE_QUEUED}
 * @param windowSize the number of keys to retain, including this one. Mirrors and recovery thus need neither the
 *     queue's settings nor a clock.
 */
public record MessageKey(long high, long low, long expiresAtMillis, int windowSize) {
    /** The deadline of a key that counts only while its message is in the queue. */
    public static final long WHILE_QUEUED = 0;

    void write(RecordWriter out) {
        out.putFixedLong(high);
        out.putFixedLong(low);
        out.putVarint(expiresAtMillis);
        out.putVarint(windowSize);
    }

    static MessageKey read(RecordReader in) {
        return new MessageKey(in.getFixedLong(), in.getFixedLong(), in.getVarint(), in.getInt());
    }
}
