package io.leveret.node.broker.queue.core;

import java.util.function.Consumer;

/** The messages of a queue at one moment, without what is in memory. Any thread may read it while the queue changes. */
public final class LiveSnapshot {
    private final LiveChunk.ChunkSnapshot[] chunks;

    LiveSnapshot(ChunkList list) {
        chunks = new LiveChunk.ChunkSnapshot[list.end() - list.head()];
        for (int i = 0; i < chunks.length; i++) {
            chunks[i] = list.get(list.head() + i).snapshot();
        }
    }

    /** Gives all messages in id order. */
    public void forEach(Consumer<LiveMessage> visitor) {
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.forEach(visitor);
        }
    }

    /**
     * The positions of messages from {@code from} to before {@code until}. The journal must keep these records when it
     * releases a file.
     */
    public long[] positionsIn(long from, long until) {
        LongList positions = new LongList();
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.addPositions(positions, from, until);
        }
        return positions.toArray();
    }
}
