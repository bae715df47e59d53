package io.leveret.node.broker.queue.core;

import java.util.function.Consumer;

/**
 * An immutable snapshot of a queue's messages, without their contents. Any thread may read it while the queue changes.
 */
public final class LiveSnapshot {
    private final LiveChunk.ChunkSnapshot[] chunks;

    LiveSnapshot(ChunkList list) {
        chunks = new LiveChunk.ChunkSnapshot[list.end() - list.head()];
        for (int i = 0; i < chunks.length; i++) {
            chunks[i] = list.get(list.head() + i).snapshot();
        }
    }

    /** Visits all messages in id order. */
    public void forEach(Consumer<LiveMessage> visitor) {
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.forEach(visitor);
        }
    }

    /**
     * Returns the journal positions of messages from {@code from} (inclusive) to {@code until} (exclusive). The journal
     * must keep these records when it reclaims a file.
     */
    public long[] positionsIn(long from, long until) {
        LongList positions = new LongList();
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.addPositions(positions, from, until);
        }
        return positions.toArray();
    }
}
