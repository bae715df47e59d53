package io.leveret.node.cluster.replication;

import io.leveret.node.journal.V1JournalConverter;
import java.nio.ByteBuffer;

/**
 * Converts the journal streams of format 1. Their number is the incarnation of the queue, and they begin with a
 * generation. The converted metadata takes that number as the generation, so they now begin with the incarnation. Pure.
 */
public final class V1StreamConverter implements V1JournalConverter.PayloadConverter {
    @Override
    public int convertRecord(long stream, int type, ByteBuffer payload) {
        if (type == ReplicaDisk.BEGIN) {
            payload.putLong(0, stream);
        }
        return type == ReplicaDisk.BEGIN || type == ReplicaDisk.PAGED ? type : ReplicaDisk.CONVERTED;
    }

    @Override
    public void convertCheckpoint(long stream, ByteBuffer state) {
        if (state.hasRemaining()) {
            state.putLong(0, stream);
        }
    }
}
