package io.leveret.node.broker.queue.core;

import java.util.function.Consumer;

/** The messages of a queue at one moment, without what is in memory. Any thread may read it while the queue changes. */
public final class LiveSnapshot {
    private final LiveChunk.ChunkSnapshot[] chunks;

    LiveSnapshot(ChunkList list) {
        chunks = new LiveChunk.ChunkSnapshot[list.end() - list.head()];
        for (int i = 0; i < chunks.length; i++) {
            chunks[i] = list.at(list.head() + i).freeze();
        }
    }

    /** Gives all messages in id order. */
    public void forEach(Consumer<LiveMessage> visitor) {
        for (LiveChunk.ChunkSnapshot each : chunks) {
            each.forEach(visitor);
        }
    }

    /**
     * The positions of messages from {@code from} to before {@code until}. The journal must keep these records when it
     * releases a file.
     */
    public long[] positionsIn(long from, long until) {
        LongList found = new LongList();
        for (LiveChunk.ChunkSnapshot each : chunks) {
            each.addPositions(found, from, until);
        }
        return found.toArray();
    }
}
