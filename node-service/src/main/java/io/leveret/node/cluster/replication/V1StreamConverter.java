package io.leveret.node.cluster.replication;

import io.leveret.node.journal.V1JournalConverter;
import java.nio.ByteBuffer;

/**
 * Converts journal streams from format 1, where the stream id is the incarnation and a stream starts with a generation.
 * The converted metadata uses that id as the generation, so a stream now starts with the incarnation. Deterministic.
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
