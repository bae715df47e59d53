package io.leveret.node.cluster.replication.core;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Tracks the size of the backfill batches that one mirror has not acknowledged. Owned by the queue's executor.
 * Deterministic. {@link LeaderSettings#syncWindowBytes} limits the number of entries.
 */
final class UnackedBackfills {
    private record Batch(long controlNumber, long bytes) {}

    private final ArrayDeque<Batch> batches = new ArrayDeque<>(0);
    private long bytes;

    long bytes() {
        return bytes;
    }

    void add(long controlNumber, List<MessageCopy> copies) {
        long batchBytes = 0;
        for (MessageCopy copy : copies) {
            batchBytes += copy.message().memoryBytes();
        }
        batches.add(new Batch(controlNumber, batchBytes));
        bytes += batchBytes;
    }

    /** Removes the batches up to and including the given control message. */
    void acknowledge(long controlNumber) {
        while (!batches.isEmpty() && batches.element().controlNumber() <= controlNumber) {
            bytes -= batches.remove().bytes();
        }
    }
}
