package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a queue in the order of their ids. They are stored in {@link LiveChunk}s, without an object for each
 * message. Appending at the end and removing near the front cost O(1) amortised, and finding an id costs O(log n).
 * Inserting an older id, which undo, backfill and merge do, costs O(size of a chunk).
 *
 * <p>The content of a message need not be in memory. If the message has a {@link LiveMessage#position} on disk, its
 * content can be freed by {@link #detach} and put back by {@link #attach}.
 *
 * <p>The leader also marks here which messages are out for delivery. {@link #findReady} skips chunks without a ready
 * message, so no other structure is needed. Owned by the queue's executor.
 */
public final class LiveMessages {
    static final int NOT_UNACKED = -1;

    private final ChunkList chunks = new ChunkList();

    private long count;
    private long bytes;
    private long ready;
    private long readyBytes;
    private long persistent;
    private long persistentBytes;
    private final PriorityCounts readyByPriority = new PriorityCounts();
    private long resident;
    private long residentBytes;
    private int readBack;
    private long readBackBytes;

    /**
     * Adds a message at its place, as ready.
     *
     * @return false if a message with this id is there already; then nothing changes
     */
    public boolean add(LiveMessage entry) {
        LiveChunk chunk = chunks.insert(entry);
        if (chunk == null) {
            return false;
        }
        chunk.live++;
        chunk.ready++;
        count++;
        bytes += entry.bodyBytes();
        ready++;
        readyBytes += entry.bodyBytes();
        readyByPriority.add(entry.priority());
        persistent += entry.isPersistent() ? 1 : 0;
        persistentBytes += entry.isPersistent() ? entry.bodyBytes() : 0;
        Message message = entry.message();
        if (message != null) {
            resident++;
            residentBytes += message.memoryBytes();
        }
        return true;
    }

    /**
     * Removes a message.
     *
     * @return what {@link #add} needs to put it back; null if there is no such message
     */
    public @Nullable LiveMessage remove(MessageId id) {
        LiveMessage[] removed = new LiveMessage[1];
        removeRange(id.epoch(), id.index(), id.index(), entry -> removed[0] = entry);
        return removed[0];
    }

    /** Removes all messages with these ids, and gives each to the consumer in order. */
    public void removeAll(IdRangeSet ids, Consumer<LiveMessage> removed) {
        for (int run = 0; run < ids.runCount(); run++) {
            removeRange(ids.epoch(run), ids.firstIndex(run), ids.lastIndex(run), removed);
        }
    }

    private void removeRange(long epoch, long first, long last, Consumer<LiveMessage> removed) {
        int at = Math.max(chunks.floor(epoch, first), chunks.head());
        while (at < chunks.end()) {
            LiveChunk chunk = chunks.at(at);
            if (chunk.epoch > epoch || (chunk.epoch == epoch && chunk.firstIndex() > last)) {
                return;
            }
            if (chunk.epoch < epoch) {
                at++;
                continue;
            }
            int found = chunk.find(first);
            for (int slot = found < 0 ? -1 - found : found; slot < chunk.count && chunk.indexAt(slot) <= last; slot++) {
                if (chunk.isLive(slot)) {
                    LiveMessage entry = chunk.entry(slot);
                    forget(chunk, slot, entry);
                    removed.accept(entry);
                }
            }
            at = chunks.tidy(at);
        }
    }

    private void forget(LiveChunk chunk, int slot, LiveMessage entry) {
        if (chunk.isReady(slot)) {
            chunk.ready--;
            ready--;
            readyBytes -= entry.bodyBytes();
            readyByPriority.remove(entry.priority());
        }
        Message message = entry.message();
        if (message != null) {
            unload(chunk, slot, message);
        }
        chunk.clear(slot);
        chunk.live--;
        count--;
        bytes -= entry.bodyBytes();
        persistent -= entry.isPersistent() ? 1 : 0;
        persistentBytes -= entry.isPersistent() ? entry.bodyBytes() : 0;
    }

    public boolean contains(MessageId id) {
        return chunks.locate(id.epoch(), id.index()) != ChunkList.NOWHERE;
    }

    /** Whether the message is here and not out for delivery. */
    public boolean isReady(MessageId id) {
        long place = chunks.locate(id.epoch(), id.index());
        return place != ChunkList.NOWHERE && chunks.chunk(place).isReady(ChunkList.slot(place));
    }

    public @Nullable LiveMessage get(MessageId id) {
        long place = chunks.locate(id.epoch(), id.index());
        return place == ChunkList.NOWHERE ? null : chunks.chunk(place).entry(ChunkList.slot(place));
    }

    public @Nullable LiveMessage first() {
        return next(MessageId.ZERO);
    }

    /**
     * The first message with a higher id. Use it to visit a few messages at a time, while others are added and removed.
     */
    public @Nullable LiveMessage next(MessageId after) {
        MessageCursor cursor = new MessageCursor();
        cursor.moveTo(after.epoch(), after.index() + 1);
        return find(cursor) ? chunks.at(cursor.chunk).entry(cursor.slot) : null;
    }

    /** So many messages with the highest ids, the highest first. */
    public List<LiveMessage> newest(int wanted) {
        return chunks.newest(wanted);
    }

    /** Visits all messages in order. They must not change meanwhile. */
    public void forEach(Consumer<LiveMessage> visitor) {
        MessageCursor cursor = new MessageCursor();
        while (find(cursor)) {
            visitor.accept(chunks.at(cursor.chunk).entry(cursor.slot));
            skip(cursor);
        }
    }

    /** The ids of the messages between these two, both included. */
    public IdRangeSet runs(MessageId from, MessageId to) {
        IdRangeSetBuilder runs = new IdRangeSetBuilder();
        MessageCursor cursor = new MessageCursor();
        cursor.moveTo(from.epoch(), from.index());
        while (find(cursor)
                && (cursor.epoch < to.epoch() || (cursor.epoch == to.epoch() && cursor.index <= to.index()))) {
            runs.add(cursor.epoch, cursor.index);
            skip(cursor);
        }
        return runs.build();
    }

    /** The ids of this set that have a message here. */
    IdRangeSet held(IdRangeSet ids) {
        IdRangeSetBuilder held = new IdRangeSetBuilder();
        MessageCursor cursor = new MessageCursor();
        for (int run = 0; run < ids.runCount(); run++) {
            cursor.moveTo(ids.epoch(run), ids.firstIndex(run));
            while (find(cursor) && cursor.epoch == ids.epoch(run) && cursor.index <= ids.lastIndex(run)) {
                held.add(cursor.epoch, cursor.index);
                skip(cursor);
            }
        }
        return held.build();
    }

    /** The ids of all messages. */
    public IdRangeSet runs() {
        return runs(MessageId.ZERO, new MessageId(Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /**
     * Stores where the record of the message is on disk.
     *
     * @return false if there is no such message
     */
    public boolean setPosition(MessageId id, long position) {
        return setPosition(id.epoch(), id.index(), position);
    }

    /** The same as {@link #setPosition(MessageId, long)}, without an object for the id. */
    public boolean setPosition(long epoch, long index, long position) {
        long place = chunks.locate(epoch, index);
        if (place == ChunkList.NOWHERE) {
            return false;
        }
        chunks.chunk(place).setPosition(ChunkList.slot(place), position);
        return true;
    }

    /** Takes a step for every 512 messages. Later changes copy the chunks that they concern. */
    public LiveSnapshot snapshot() {
        return new LiveSnapshot(chunks);
    }

    /**
     * Stores the new positions of records that the journal has copied. Visits only chunks with such positions, so the
     * time depends on their number.
     *
     * @param from the old positions, ascending
     * @param to the new position for each old one
     * @param gone gets the new positions of records whose messages are no longer here
     */
    public void relocate(long[] from, long[] to, LongConsumer gone) {
        if (from.length == 0) {
            return;
        }
        boolean[] isFound = new boolean[from.length];
        int next = 0;
        for (int at = chunks.head(); at < chunks.end(); at++) {
            LiveChunk chunk = chunks.at(at);
            if (!chunk.mayHavePositionIn(from[0], from[from.length - 1] + 1)) {
                continue;
            }
            for (int slot = chunk.first; slot < chunk.count; slot++) {
                long position = chunk.position(slot);
                if (position >= from[0] && position <= from[from.length - 1] && chunk.isLive(slot)) {
                    // Messages are mostly in the order of their records.
                    int moved =
                            next < from.length && from[next] == position ? next : Arrays.binarySearch(from, position);
                    if (moved >= 0) {
                        chunk.setPosition(slot, to[moved]);
                        isFound[moved] = true;
                        next = moved + 1;
                    }
                }
            }
            chunk.measurePositions();
        }
        for (int i = 0; i < from.length; i++) {
            if (!isFound[i]) {
                gone.accept(to[i]);
            }
        }
    }

    /**
     * Puts the content of a message back into memory.
     *
     * @return false if there is no such message
     */
    public boolean attach(MessageId id, Message message) {
        long place = chunks.locate(id.epoch(), id.index());
        if (place == ChunkList.NOWHERE) {
            return false;
        }
        LiveChunk chunk = chunks.chunk(place);
        int slot = ChunkList.slot(place);
        if (chunk.message(slot) == null) {
            chunk.setMessage(slot, message);
            resident++;
            residentBytes += message.memoryBytes();
        }
        return true;
    }

    /**
     * Frees the content of a message from memory.
     *
     * @return false if there is no such message, or it is not on disk
     */
    public boolean detach(MessageId id) {
        long place = chunks.locate(id.epoch(), id.index());
        return place != ChunkList.NOWHERE && detach(chunks.chunk(place), ChunkList.slot(place));
    }

    private boolean detach(LiveChunk chunk, int slot) {
        Message message = chunk.message(slot);
        if (chunk.position(slot) == LiveMessage.NO_POSITION) {
            return false;
        }
        if (message != null) {
            chunk.detach(slot);
            unload(chunk, slot, message);
        }
        return true;
    }

    /** Updates the counters for a body that leaves memory. */
    private void unload(LiveChunk chunk, int slot, Message message) {
        resident--;
        residentBytes -= message.memoryBytes();
        if (chunk.has(slot, LiveMessage.READ_BACK)) {
            chunk.lower(slot, LiveMessage.READ_BACK);
            readBack--;
            readBackBytes -= message.memoryBytes();
        }
    }

    /** Marks all messages with these ids as delivered before. */
    void markRedelivered(IdRangeSet ids) {
        MessageCursor cursor = new MessageCursor();
        for (int run = 0; run < ids.runCount(); run++) {
            cursor.moveTo(ids.epoch(run), ids.firstIndex(run));
            while (find(cursor) && cursor.epoch == ids.epoch(run) && cursor.index <= ids.lastIndex(run)) {
                chunks.at(cursor.chunk).raise(cursor.slot, LiveMessage.REDELIVERED);
                skip(cursor);
            }
        }
    }

    public long count() {
        return count;
    }

    /** The bytes of all bodies, in memory or on disk. */
    public long bytes() {
        return bytes;
    }

    public long persistentCount() {
        return persistent;
    }

    /** The timestamp property of the oldest message. Null if it has none, or if its properties are not in memory. */
    public @Nullable Long headTimestamp() {
        LiveMessage first = first();
        Message message = first == null ? null : first.message();
        return message == null ? null : MessageProperties.of(message).timestamp();
    }

    /** The bytes of the bodies of persistent messages. */
    public long persistentBytes() {
        return persistentBytes;
    }

    /** The number of messages whose content is in memory. */
    public long residentCount() {
        return resident;
    }

    /** The bytes that the contents in memory take. */
    public long residentBytes() {
        return residentBytes;
    }

    /** The number of messages that are not out for delivery. */
    public long readyCount() {
        return ready;
    }

    /** The bytes of the bodies that are not out for delivery. */
    public long readyBytes() {
        return readyBytes;
    }

    // For the leader: cursors, and which messages are out for delivery.

    /**
     * Moves the cursor to the next message, beginning with its own position.
     *
     * @return false if there is none
     */
    boolean find(MessageCursor cursor) {
        return chunks.find(cursor, false);
    }

    /**
     * Moves the cursor to the next ready message, beginning with its own position.
     *
     * @return false if there is none
     */
    boolean findReady(MessageCursor cursor) {
        return chunks.find(cursor, true);
    }

    /** Moves a cursor past its message. */
    void skip(MessageCursor cursor) {
        cursor.slot++;
        cursor.index++;
    }

    /** Moves a cursor past the chunk of its message. */
    void skipChunk(MessageCursor cursor) {
        LiveChunk chunk = chunks.at(cursor.chunk);
        cursor.slot = chunk.count;
        cursor.index = chunk.lastIndex() + 1;
    }

    LiveChunk chunkAt(MessageCursor cursor) {
        return chunks.at(cursor.chunk);
    }

    /** Marks the message at the cursor as unacked: it is delivered. */
    void takeOut(MessageCursor cursor) {
        LiveChunk chunk = chunks.at(cursor.chunk);
        if (!chunk.isReady(cursor.slot)) {
            throw new IllegalStateException("a message is delivered twice");
        }
        chunk.raise(cursor.slot, LiveMessage.UNACKED);
        chunk.ready--;
        ready--;
        readyBytes -= chunk.bodyBytes(cursor.slot);
        readyByPriority.remove(chunk.priority(cursor.slot));
    }

    /** The highest priority of a ready message; 0 if there is none. */
    int topPriority() {
        return readyByPriority.top();
    }

    /** The priority of a message; 0 if it is not here. */
    int priority(MessageId id) {
        long place = chunks.locate(id.epoch(), id.index());
        return place == ChunkList.NOWHERE ? 0 : chunks.chunk(place).priority(ChunkList.slot(place));
    }

    /**
     * Makes a message ready again.
     *
     * @return its priority, or {@link #NOT_UNACKED} if it is not here or was ready
     */
    int putBack(long epoch, long index, boolean isRedelivered) {
        long place = chunks.locate(epoch, index);
        if (place == ChunkList.NOWHERE) {
            return NOT_UNACKED;
        }
        LiveChunk chunk = chunks.chunk(place);
        int slot = ChunkList.slot(place);
        if (chunk.isReady(slot)) {
            return NOT_UNACKED;
        }
        chunk.lower(slot, LiveMessage.UNACKED);
        if (isRedelivered) {
            chunk.raise(slot, LiveMessage.REDELIVERED);
        }
        chunk.ready++;
        ready++;
        readyBytes += chunk.bodyBytes(slot);
        readyByPriority.add(chunk.priority(slot));
        return chunk.priority(slot);
    }

    boolean detach(MessageCursor cursor) {
        return detach(chunks.at(cursor.chunk), cursor.slot);
    }

    /** Puts the content of a message into memory for its delivery. It is freed again after the delivery. */
    boolean attachForDelivery(MessageId id, Message message) {
        long place = chunks.locate(id.epoch(), id.index());
        if (place == ChunkList.NOWHERE || chunks.chunk(place).message(ChunkList.slot(place)) != null) {
            return false;
        }
        chunks.chunk(place).raise(ChunkList.slot(place), LiveMessage.READ_BACK);
        readBack++;
        readBackBytes += message.memoryBytes();
        return attach(id, message);
    }

    /** Whether the body is in memory because of {@link #attachForDelivery}. */
    boolean isReadBack(MessageId id) {
        long place = chunks.locate(id.epoch(), id.index());
        return place != ChunkList.NOWHERE && chunks.chunk(place).has(ChunkList.slot(place), LiveMessage.READ_BACK);
    }

    int readBackCount() {
        return readBack;
    }

    /** The part of {@link #residentBytes} that was read for deliveries. */
    long readBackBytes() {
        return readBackBytes;
    }

    /** Makes all messages ready at the start of a leadership. */
    void putAllBack() {
        readBack = 0;
        readBackBytes = 0;
        MessageCursor cursor = new MessageCursor();
        while (find(cursor)) {
            LiveChunk chunk = chunks.at(cursor.chunk);
            if (!chunk.isReady(cursor.slot)) {
                putBack(cursor.epoch, cursor.index, false);
            }
            chunk.lower(cursor.slot, LiveMessage.READ_BACK);
            skip(cursor);
        }
    }
}
