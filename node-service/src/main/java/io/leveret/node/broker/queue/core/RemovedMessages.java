package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages that an event has removed from a queue, kept until it can no longer be undone. One event may remove a
 * whole backlog, so all but the first few are stored in {@link LiveChunk}s, and take no more memory than they did in
 * the queue. Deterministic. Owned by the queue's executor.
 */
public final class RemovedMessages {
    /**
     * Most events remove so few messages that an object for each is cheaper than a chunk. Each takes about 92 bytes
     * instead of 17, while every queue may have a {@link RemovalWindow} of them, and a thousand events in recovery.
     */
    private static final int MAX_LISTED = 32;

    private final List<LiveMessage> listed = new ArrayList<>(2);
    private @Nullable ChunkList chunks;

    public void add(LiveMessage entry) {
        if (chunks == null && listed.size() < MAX_LISTED) {
            listed.add(entry);
            return;
        }
        LiveChunk chunk = chunks().insert(entry);
        if (chunk != null) {
            chunk.liveCount++;
        }
    }

    /**
     * Adds those of the ids that are in the queue, which is about to remove them. They must follow all earlier ones.
     * Whole chunks share their arrays with the queue, whose snapshots may outlive the removal.
     */
    public void addAll(LiveMessages live, IdRangeSet ids) {
        MessageCursor cursor = new MessageCursor();
        for (int range = 0; range < ids.rangeCount(); range++) {
            long last = ids.lastIndex(range);
            cursor.moveTo(ids.epoch(range), ids.firstIndex(range));
            while (live.find(cursor) && !cursor.isAfter(ids.epoch(range), last)) {
                LiveChunk chunk = live.chunkAt(cursor);
                if (cursor.slot == chunk.first && chunk.lastIndex() <= last) {
                    chunks().append(chunk.copyOnWrite());
                    live.skipChunk(cursor);
                } else {
                    add(chunk.entry(cursor.slot));
                    live.skip(cursor);
                }
            }
        }
    }

    private ChunkList chunks() {
        if (chunks == null) {
            chunks = new ChunkList();
        }
        return chunks;
    }

    public boolean isEmpty() {
        return listed.isEmpty() && chunks == null;
    }

    /** Visits all messages. The visitor may call {@link #setPosition}. */
    public void forEach(Consumer<LiveMessage> visitor) {
        for (int i = 0; i < listed.size(); i++) {
            visitor.accept(listed.get(i));
        }
        if (chunks != null) {
            for (MessageCursor cursor = new MessageCursor(); chunks.find(cursor, false); cursor.slot++) {
                visitor.accept(chunks.get(cursor.chunk).entry(cursor.slot));
            }
        }
    }

    /** Sets the journal position of a message. Returns false if the message is absent. */
    public boolean setPosition(MessageId id, long position) {
        long location = chunks == null ? ChunkList.NOT_FOUND : chunks.locate(id.epoch(), id.index());
        if (location != ChunkList.NOT_FOUND) {
            chunks().chunk(location).setPosition(ChunkList.slot(location), position);
            return true;
        }
        for (int i = 0; i < listed.size(); i++) {
            if (listed.get(i).id().equals(id)) {
                listed.set(i, listed.get(i).withPosition(position));
                return true;
            }
        }
        return false;
    }

    /** Frees the content of a message, if it is present. */
    public void detach(MessageId id) {
        long location = chunks == null ? ChunkList.NOT_FOUND : chunks.locate(id.epoch(), id.index());
        if (location != ChunkList.NOT_FOUND) {
            chunks().chunk(location).detach(ChunkList.slot(location));
        } else {
            listed.replaceAll(entry -> entry.id().equals(id) ? entry.detachedAt(entry.position()) : entry);
        }
    }

    /** Takes a copy-on-write snapshot, in time proportional to the number of chunks. */
    public LiveSnapshot snapshot() {
        return new LiveSnapshot(listed, chunks == null ? new ChunkList() : chunks);
    }
}
