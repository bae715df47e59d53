package io.leveret.node.broker.queue.core;

import java.util.List;
import java.util.function.Consumer;

/** An immutable snapshot of a queue's messages, without their contents. Thread-safe. */
public final class LiveSnapshot {
    private final List<LiveMessage> listed;
    private final LiveChunk.ChunkSnapshot[] chunks;

    /** @param listed further messages, which precede those of the chunks */
    LiveSnapshot(List<LiveMessage> listed, ChunkList list) {
        this.listed =
                listed.stream().map(entry -> entry.detachedAt(entry.position())).toList();
        chunks = new LiveChunk.ChunkSnapshot[list.end() - list.head()];
        for (int i = 0; i < chunks.length; i++) {
            chunks[i] = list.get(list.head() + i).snapshot();
        }
    }

    /** Visits all messages in id order. */
    public void forEach(Consumer<LiveMessage> visitor) {
        listed.forEach(visitor);
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.forEach(visitor);
        }
    }

    /** Returns the journal positions in [from, until), whose records the journal must keep when reclaiming a file. */
    public long[] positionsIn(long from, long until) {
        LongList positions = new LongList();
        listed.stream()
                .mapToLong(LiveMessage::position)
                .filter(position -> position >= from && position < until)
                .forEach(positions::add);
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.addPositions(positions, from, until);
        }
        return positions.toArray();
    }
}
