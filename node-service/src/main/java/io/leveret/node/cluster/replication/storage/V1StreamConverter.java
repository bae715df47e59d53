package io.leveret.node.cluster.replication.storage;

import io.leveret.node.journal.V1JournalConverter;
import java.nio.ByteBuffer;

/**
 * Converts journal streams from format 1, which keyed a stream by queue incarnation and stored a replica generation in
 * its first record. Now the reverse holds, so the old stream id is used as both values. Deterministic.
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
