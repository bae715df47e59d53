package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * Converts between message ids and positions in a queue. It skips whole chunks, so it takes about 2,500 steps in a
 * million messages, and needs no index. Called on the queue's executor.
 */
public final class MessagePositions {
    private MessagePositions() {}

    /** Returns the number of messages up to and including the id, which need not be in the queue. */
    public static long countUpTo(LiveMessages live, MessageId id) {
        long count = 0;
        MessageCursor cursor = new MessageCursor();
        boolean isAtChunkStart = true;
        while (live.find(cursor) && !cursor.isAfter(id)) {
            LiveChunk chunk = live.chunkAt(cursor);
            isAtChunkStart &= chunk.epoch < id.epoch() || chunk.lastIndex() <= id.index();
            if (isAtChunkStart) {
                count += chunk.liveCount;
                live.skipChunk(cursor);
            } else {
                count++;
                live.skip(cursor);
            }
        }
        return count;
    }

    /** Returns the id of the message that has {@code position} messages before it, or null if the queue is shorter. */
    public static @Nullable MessageId idAt(LiveMessages live, long position) {
        long remaining = position;
        MessageCursor cursor = new MessageCursor();
        while (live.find(cursor) && live.chunkAt(cursor).liveCount <= remaining) {
            remaining -= live.chunkAt(cursor).liveCount;
            live.skipChunk(cursor);
        }
        for (; remaining > 0 && live.find(cursor); remaining--) {
            live.skip(cursor);
        }
        return live.find(cursor) ? cursor.id() : null;
    }
}
