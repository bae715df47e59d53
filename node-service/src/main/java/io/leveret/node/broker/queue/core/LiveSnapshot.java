package io.leveret.node.broker.queue.core;

import java.nio.LongBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** An immutable snapshot of a queue's messages, without their contents. Thread-safe. */
public final class LiveSnapshot {
    private final List<LiveMessage> listed;
    private final LiveChunk.ChunkSnapshot[] chunks;

    /** @param listed further messages, which are visited before those of the chunks */
    LiveSnapshot(List<LiveMessage> listed, ChunkList list) {
        this.listed =
                listed.stream().map(entry -> entry.detachedAt(entry.position())).toList();
        chunks = new LiveChunk.ChunkSnapshot[list.end() - list.head()];
        for (int i = 0; i < chunks.length; i++) {
            chunks[i] = list.get(list.head() + i).snapshot();
        }
    }

    /** Visits all messages. Those of a queue are in id order, but {@link RemovedMessages} may be in any order. */
    public void forEach(Consumer<LiveMessage> visitor) {
        listed.forEach(visitor);
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.forEach(visitor);
        }
    }

    /**
     * Returns the journal positions in [from, until), whose records the journal must keep when reclaiming a file. There
     * may be over a million, so they are counted first.
     */
    public static long[] positionsIn(List<LiveSnapshot> snapshots, long from, long until) {
        int[] count = {0};
        snapshots.forEach(snapshot -> snapshot.forEachPosition(position -> count[0]++, from, until));
        LongBuffer positions = LongBuffer.allocate(count[0]);
        snapshots.forEach(snapshot -> snapshot.forEachPosition(positions::put, from, until));
        return positions.array();
    }

    private void forEachPosition(LongConsumer visitor, long from, long until) {
        listed.stream()
                .mapToLong(LiveMessage::position)
                .filter(position -> position >= from && position < until)
                .forEach(visitor);
        for (LiveChunk.ChunkSnapshot snapshot : chunks) {
            snapshot.forEachPosition(visitor, from, until);
        }
    }
}
