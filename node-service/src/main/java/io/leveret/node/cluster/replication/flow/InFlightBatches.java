package io.leveret.node.cluster.replication.flow;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayDeque;

/** The batches of one queue's events that a given replica has not stored yet. Owned by the queue's executor. */
public final class InFlightBatches {
    /** @param hasPersistent whether the batch counts as stored only after an fsync, rather than on receipt */
    public record Batch(MessageId lastEvent, long bytes, boolean hasPersistent) {}

    private final ArrayDeque<Batch> batches = new ArrayDeque<>(1);
    private long bytes;

    public long bytes() {
        return bytes;
    }

    public void add(Batch batch) {
        batches.add(batch);
        bytes += batch.bytes();
    }

    /** Removes the batches that the replica has stored, and returns their total size. */
    public long acknowledge(MessageId received, MessageId durable) {
        long bytesBefore = bytes;
        for (Batch first = batches.peek();
                first != null && first.lastEvent().compareTo(first.hasPersistent() ? durable : received) <= 0;
                first = batches.peek()) {
            bytes -= batches.remove().bytes();
        }
        return bytesBefore - bytes;
    }
}
