package io.leveret.node.broker.definitions;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * An operator's pause of a queue's deliveries. It is deleted with the queue, so it never applies to a later queue of
 * the same name. The times are in milliseconds since the epoch.
 *
 * @param untilMillis when the deliveries resume automatically, or {@link #INDEFINITE}
 */
public record QueuePause(long sinceMillis, long untilMillis) {
    public static final long INDEFINITE = Long.MAX_VALUE;

    public boolean hasEnd() {
        return untilMillis != INDEFINITE;
    }

    void write(RecordWriter out) {
        out.putFixedLong(sinceMillis);
        out.putFixedLong(untilMillis);
    }

    static QueuePause read(RecordReader in) {
        return new QueuePause(in.getFixedLong(), in.getFixedLong());
    }
}
