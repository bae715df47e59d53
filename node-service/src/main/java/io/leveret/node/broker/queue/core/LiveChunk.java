package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Up to {@link #SLOTS_MAX} messages of one epoch in the order of their ids. Each field is stored in its own array. A
 * message takes 17 bytes, 4 more while bodies are in memory, 1 more if the queue has priorities, 8 more if messages
 * have deadlines, and 4 more if messages have long properties.
 *
 * <p>The slot of a removed message stays and is marked as removed, until the chunk is compacted or removed itself.
 */
final class LiveChunk {
    static final int SLOTS_MAX = 512;
    static final int SLOTS_MIN = 8;

    long epoch;
    /** The index that is stored as offset 0. */
    private long base;
    /** The number of slots in use, including removed ones. */
    int count;
    /** All slots before this one are removed. */
    int first;

    int live;
    /** The number of messages that are not out for delivery. */
    int ready;
    /** The number of messages whose content is in memory. */
    int resident;

    private int[] offsets;
    private long[] positions;
    private int[] sizes;
    private byte[] flags;
    private byte @Nullable [] priorities;
    private long @Nullable [] deadlines;
    /** The sizes of long properties. */
    private int @Nullable [] headers;

    private @Nullable Message @Nullable [] messages;
    /** A {@link ChunkSnapshot} uses the arrays, so the next change needs new ones. */
    private boolean isShared;
    /** No message has a position outside of these. */
    private long lowestPosition = Long.MAX_VALUE;

    private long highestPosition = Long.MIN_VALUE;
    /** No ready message has an earlier deadline. */
    private long earliestDeadline = LiveMessage.NEVER;

    /**
     * The messages of a chunk at one moment, without what is in memory. Any thread may read it while the chunk changes.
     */
    record ChunkSnapshot(
            long epoch,
            long base,
            int first,
            int count,
            int[] offsets,
            long[] positions,
            int[] sizes,
            byte[] flags,
            byte @Nullable [] priorities,
            long @Nullable [] deadlines,
            int @Nullable [] headers) {
        void addPositions(LongList found, long from, long until) {
            for (int slot = first; slot < count; slot++) {
                long position = positions[slot];
                if (position >= from && position < until && (flags[slot] & LiveMessage.GONE) == 0) {
                    found.add(position);
                }
            }
        }

        void forEach(Consumer<LiveMessage> visitor) {
            for (int slot = first; slot < count; slot++) {
                if ((flags[slot] & LiveMessage.GONE) == 0) {
                    visitor.accept(new LiveMessage(
                            new MessageId(epoch, base + offsets[slot]),
                            positions[slot],
                            sizes[slot],
                            headers == null ? 0 : headers[slot],
                            flags[slot] & LiveMessage.KEPT,
                            priorities == null ? 0 : priorities[slot] & 0xff,
                            deadlines == null ? LiveMessage.NEVER : deadlines[slot],
                            null));
                }
            }
        }
    }

    /** Takes a constant time. The next change of this chunk copies it. */
    ChunkSnapshot freeze() {
        isShared = true;
        return new ChunkSnapshot(
                epoch, base, first, count, offsets, positions, sizes, flags, priorities, deadlines, headers);
    }

    /** Called before each change of an array that {@link ChunkSnapshot} has. */
    private void own() {
        if (isShared) {
            resize(offsets.length);
        }
    }

    /** Whether some position may be in the range from..until (exclusive). */
    boolean mayHavePositionIn(long from, long until) {
        return lowestPosition < until && highestPosition >= from;
    }

    private void widen(long position) {
        if (position != LiveMessage.NO_POSITION) {
            lowestPosition = Math.min(lowestPosition, position);
            highestPosition = Math.max(highestPosition, position);
        }
    }

    /** Finds the range of the positions again after they have changed. */
    void measurePositions() {
        lowestPosition = Long.MAX_VALUE;
        highestPosition = Long.MIN_VALUE;
        for (int slot = first; slot < count; slot++) {
            if (isLive(slot)) {
                widen(positions[slot]);
            }
        }
    }

    LiveChunk(long epoch, long base, int slots) {
        this.epoch = epoch;
        this.base = base;
        offsets = new int[slots];
        positions = new long[slots];
        sizes = new int[slots];
        flags = new byte[slots];
    }

    /** Prepares an empty chunk for other messages. */
    void reuse(long newEpoch, long newBase) {
        epoch = newEpoch;
        base = newBase;
        count = 0;
        first = 0;
        priorities = null;
        deadlines = null;
        headers = null;
        earliestDeadline = LiveMessage.NEVER;
    }

    int slots() {
        return offsets.length;
    }

    long indexAt(int slot) {
        return base + offsets[slot];
    }

    /** The index of the first slot in use, even if its message was removed. The chunk must not be empty. */
    long firstIndex() {
        return base + offsets[0];
    }

    /** The index of the last slot in use, even if its message was removed. The chunk must not be empty. */
    long lastIndex() {
        return base + offsets[count - 1];
    }

    /** Whether the index is close enough to the base to be stored in this chunk. */
    boolean reaches(long index) {
        long offset = index - base;
        return offset >= Integer.MIN_VALUE && offset <= Integer.MAX_VALUE;
    }

    boolean isLive(int slot) {
        return (flags[slot] & LiveMessage.GONE) == 0;
    }

    boolean isReady(int slot) {
        return (flags[slot] & (LiveMessage.GONE | LiveMessage.UNACKED)) == 0;
    }

    boolean has(int slot, int flag) {
        return (flags[slot] & flag) != 0;
    }

    void raise(int slot, int flag) {
        own();
        flags[slot] = (byte) (flags[slot] | flag);
    }

    void lower(int slot, int flag) {
        own();
        flags[slot] = (byte) (flags[slot] & ~flag);
        earliestDeadline = Math.min(earliestDeadline, deadline(slot));
    }

    long position(int slot) {
        return positions[slot];
    }

    void setPosition(int slot, long position) {
        own();
        positions[slot] = position;
        widen(position);
    }

    int bodyBytes(int slot) {
        return sizes[slot];
    }

    int headerBytes(int slot) {
        return headers == null ? 0 : headers[slot];
    }

    /** The {@link Message#memoryBytes} of the message, or an estimate while it is on disk. */
    int memoryBytes(int slot) {
        Message message = message(slot);
        return message == null
                ? LiveMessage.ESTIMATED_OVERHEAD_BYTES + headerBytes(slot) + bodyBytes(slot)
                : message.memoryBytes();
    }

    int priority(int slot) {
        return priorities == null ? 0 : priorities[slot] & 0xff;
    }

    long deadline(int slot) {
        return deadlines == null ? LiveMessage.NEVER : deadlines[slot];
    }

    /** A time before which no ready message has its deadline. */
    long earliestDeadline() {
        return earliestDeadline;
    }

    /** Finds the earliest deadline of the ready messages again. */
    void measureDeadlines() {
        earliestDeadline = LiveMessage.NEVER;
        for (int slot = first; slot < count; slot++) {
            if (isReady(slot)) {
                earliestDeadline = Math.min(earliestDeadline, deadline(slot));
            }
        }
    }

    @Nullable
    Message message(int slot) {
        return messages == null ? null : messages[slot];
    }

    void setMessage(int slot, @Nullable Message message) {
        boolean isThere = messages != null && messages[slot] != null;
        if (message == null) {
            if (isThere && messages != null) {
                messages[slot] = null;
                resident--;
            }
            return;
        }
        if (messages == null) {
            messages = new Message[offsets.length];
        }
        messages[slot] = message;
        resident += isThere ? 0 : 1;
    }

    /** Frees the message's content from memory. The array of contents is freed with the last of them. */
    void detach(int slot) {
        setMessage(slot, null);
        if (resident == 0) {
            messages = null;
        }
    }

    /**
     * The slot with this index, even if its message was removed. Without one: {@code -1 - slot}, where slot is the
     * place to insert it.
     */
    int find(long index) {
        if (count == 0) {
            return -1;
        }
        // Most ids of a chunk are consecutive. So first try the slot that the id has if none is missing before it.
        long guess = index - firstIndex();
        if (guess >= 0 && guess < count && indexAt((int) guess) == index) {
            return (int) guess;
        }
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = indexAt(middle);
            if (found == index) {
                return middle;
            }
            if (found < index) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** Inserts the message in a new slot. There must be room. The caller updates the counts of the chunk. */
    void insert(int slot, LiveMessage entry) {
        own();
        if (count == offsets.length) {
            resize(Math.min(SLOTS_MAX, 2 * count));
        }
        if (slot < count) {
            shift(slot);
        }
        count++;
        first = Math.min(first, slot);
        offsets[slot] = (int) (entry.id().index() - base);
        flags[slot] = LiveMessage.GONE;
        fill(slot, entry);
    }

    /** Puts the message into a removed slot. */
    void fill(int slot, LiveMessage entry) {
        own();
        positions[slot] = entry.position();
        widen(entry.position());
        sizes[slot] = entry.bodyBytes();
        flags[slot] = (byte) (entry.flags() & LiveMessage.KEPT);
        if (entry.priority() != 0 && priorities == null) {
            priorities = new byte[offsets.length];
        }
        if (priorities != null) {
            priorities[slot] = (byte) entry.priority();
        }
        if (entry.expiresAtMillis() != LiveMessage.NEVER && deadlines == null) {
            deadlines = new long[offsets.length];
            Arrays.fill(deadlines, LiveMessage.NEVER);
        }
        if (deadlines != null) {
            deadlines[slot] = entry.expiresAtMillis();
            earliestDeadline = Math.min(earliestDeadline, entry.expiresAtMillis());
        }
        if (entry.headerBytes() != 0 && headers == null) {
            headers = new int[offsets.length];
        }
        if (headers != null) {
            headers[slot] = entry.headerBytes();
        }
        first = Math.min(first, slot);
        setMessage(slot, entry.message());
    }

    LiveMessage entry(int slot) {
        return new LiveMessage(
                new MessageId(epoch, indexAt(slot)),
                positions[slot],
                sizes[slot],
                headerBytes(slot),
                flags[slot] & LiveMessage.KEPT,
                priority(slot),
                deadline(slot),
                message(slot));
    }

    /** Marks the slot as removed and frees its content. */
    void clear(int slot) {
        own();
        setMessage(slot, null);
        flags[slot] = LiveMessage.GONE;
        if (slot == first) {
            while (first < count && !isLive(first)) {
                first++;
            }
        }
    }

    /** Deletes the removed slots, and frees memory. */
    void compact() {
        own();
        int kept = 0;
        for (int slot = first; slot < count; slot++) {
            if (isLive(slot)) {
                copy(slot, kept++);
            }
        }
        if (messages != null) {
            Arrays.fill(messages, kept, count, null);
        }
        count = kept;
        first = 0;
        resize(Math.max(SLOTS_MIN, kept));
    }

    /** Moves the slots from here to the end into a new chunk. Both chunks are counted again. */
    LiveChunk split(int from) {
        LiveChunk right = new LiveChunk(epoch, indexAt(from), offsets.length);
        right.count = count - from;
        for (int slot = from; slot < count; slot++) {
            int to = slot - from;
            right.offsets[to] = (int) (indexAt(slot) - right.base);
            right.take(to, this, slot);
            setMessage(slot, null);
        }
        count = from;
        recount();
        right.recount();
        return right;
    }

    private void recount() {
        live = 0;
        ready = 0;
        resident = 0;
        first = count;
        for (int slot = count - 1; slot >= 0; slot--) {
            live += isLive(slot) ? 1 : 0;
            ready += isReady(slot) ? 1 : 0;
            resident += message(slot) != null ? 1 : 0;
            first = isLive(slot) ? slot : first;
        }
    }

    private void take(int slot, LiveChunk other, int from) {
        positions[slot] = other.positions[from];
        widen(positions[slot]);
        sizes[slot] = other.sizes[from];
        flags[slot] = other.flags[from];
        if (other.priorities != null) {
            priorities = priorities == null ? new byte[offsets.length] : priorities;
            priorities[slot] = other.priorities[from];
        }
        if (other.deadlines != null) {
            deadlines = deadlines == null ? new long[offsets.length] : deadlines;
            deadlines[slot] = other.deadlines[from];
            earliestDeadline = Math.min(earliestDeadline, deadlines[slot]);
        }
        if (other.headers != null) {
            headers = headers == null ? new int[offsets.length] : headers;
            headers[slot] = other.headers[from];
        }
        Message message = other.message(from);
        if (message != null) {
            setMessage(slot, message);
        }
    }

    private void copy(int from, int to) {
        offsets[to] = offsets[from];
        positions[to] = positions[from];
        sizes[to] = sizes[from];
        flags[to] = flags[from];
        if (priorities != null) {
            priorities[to] = priorities[from];
        }
        if (deadlines != null) {
            deadlines[to] = deadlines[from];
        }
        if (headers != null) {
            headers[to] = headers[from];
        }
        if (messages != null) {
            messages[to] = messages[from];
        }
    }

    private void shift(int slot) {
        int moved = count - slot;
        System.arraycopy(offsets, slot, offsets, slot + 1, moved);
        System.arraycopy(positions, slot, positions, slot + 1, moved);
        System.arraycopy(sizes, slot, sizes, slot + 1, moved);
        System.arraycopy(flags, slot, flags, slot + 1, moved);
        if (priorities != null) {
            System.arraycopy(priorities, slot, priorities, slot + 1, moved);
        }
        if (deadlines != null) {
            System.arraycopy(deadlines, slot, deadlines, slot + 1, moved);
        }
        if (headers != null) {
            System.arraycopy(headers, slot, headers, slot + 1, moved);
        }
        if (messages != null) {
            System.arraycopy(messages, slot, messages, slot + 1, moved);
            messages[slot] = null;
        }
    }

    /** Gives the chunk new arrays. */
    private void resize(int slots) {
        isShared = false;
        offsets = Arrays.copyOf(offsets, slots);
        positions = Arrays.copyOf(positions, slots);
        sizes = Arrays.copyOf(sizes, slots);
        flags = Arrays.copyOf(flags, slots);
        priorities = priorities == null ? null : Arrays.copyOf(priorities, slots);
        deadlines = deadlines == null ? null : Arrays.copyOf(deadlines, slots);
        headers = headers == null ? null : Arrays.copyOf(headers, slots);
        messages = messages == null ? null : Arrays.copyOf(messages, slots);
    }
}
