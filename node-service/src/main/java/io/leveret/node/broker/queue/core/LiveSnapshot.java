package io.leveret.node.broker.queue.core;

import java.util.function.Consumer;

/** An immutable snapshot of a queue's messages, without their contents. Thread-safe. */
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

    /** Returns the journal positions in [from, until), whose records the journal must keep when reclaiming a file. */
    public long[] positionsIn(long from, long until) {
        LongList positions = new LongList();
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.addPositions(positions, from, until);
        }
        return positions.toArray();
    }
}
