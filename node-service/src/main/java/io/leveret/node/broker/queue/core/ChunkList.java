package io.leveret.node.broker.queue.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a queue, in id order. No chunk is empty. They occupy a slice of a larger array, so removing the first
 * chunk is O(1), and appending one is amortised O(1).
 *
 * <p>A chunk is identified by its position in that array. {@link #modCount} is incremented whenever chunk positions or
 * slots may have shifted, which makes a {@link MessageCursor} look up its message again.
 */
final class ChunkList {
    static final long NOT_FOUND = -1;

    /** Chunks with fewer slots than this are not compacted. */
    private static final int MIN_SLOTS_TO_COMPACT = 64;
    /** Maximum size of the chunk that an empty queue keeps for reuse. Small, as there may be many empty queues. */
    private static final int MAX_SPARE_SLOTS = 64;

    /** Maximum length of the chunk array that an empty queue retains. */
    private static final int MAX_RETAINED_CHUNKS = 64;

    private LiveChunk[] array = new LiveChunk[2];
    private int head;
    private int end;
    private int modCount;
    private int lastFloor;
    private @Nullable LiveChunk spareChunk;

    int head() {
        return head;
    }

    int end() {
        return end;
    }

    LiveChunk get(int position) {
        return array[position];
    }

    LiveChunk chunk(long location) {
        return array[(int) (location >>> 32)];
    }

    static int slot(long location) {
        return (int) location;
    }

    List<LiveMessage> newest(int maxCount) {
        List<LiveMessage> found = new ArrayList<>();
        for (int position = end - 1; position >= head && found.size() < maxCount; position--) {
            LiveChunk chunk = array[position];
            for (int slot = chunk.count - 1; slot >= chunk.first && found.size() < maxCount; slot--) {
                if (chunk.isLive(slot)) {
                    found.add(chunk.entry(slot));
                }
            }
        }
        return found;
    }

    /** Returns the chunk position and slot of a live message, packed into a long, or {@link #NOT_FOUND}. */
    long locate(long epoch, long index) {
        int position = floor(epoch, index);
        if (position < head || array[position].epoch != epoch) {
            return NOT_FOUND;
        }
        int slot = array[position].find(index);
        return slot < 0 || !array[position].isLive(slot) ? NOT_FOUND : (long) position << 32 | slot;
    }

    /** Returns the position of the last chunk that starts at or before the id, or a value below {@link #head}. */
    int floor(long epoch, long index) {
        if (lastFloor >= head
                && lastFloor < end
                && startsAtOrBefore(lastFloor, epoch, index)
                && (lastFloor + 1 == end || !startsAtOrBefore(lastFloor + 1, epoch, index))) {
            return lastFloor;
        }
        int low = head;
        int high = end - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (startsAtOrBefore(middle, epoch, index)) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        lastFloor = high;
        return high;
    }

    private boolean startsAtOrBefore(int position, long epoch, long index) {
        LiveChunk chunk = array[position];
        return chunk.epoch < epoch || (chunk.epoch == epoch && chunk.firstIndex() <= index);
    }

    /** Advances the cursor to the first live (or ready) message at or after it. Returns false at the end. */
    boolean find(MessageCursor cursor, boolean readyOnly) {
        if (head == end) {
            return false;
        }
        int position = cursor.chunk;
        int slot = cursor.slot;
        if (cursor.expectedModCount != modCount) {
            position = Math.max(floor(cursor.epoch, cursor.index), head);
            slot = slotAtOrAfter(array[position], cursor.epoch, cursor.index);
        }
        while (true) {
            LiveChunk chunk = array[position];
            if ((readyOnly ? chunk.readyCount : chunk.liveCount) > 0) {
                slot = Math.max(slot, chunk.first);
                while (slot < chunk.count && !(readyOnly ? isReadyMatch(cursor, chunk, slot) : chunk.isLive(slot))) {
                    slot++;
                }
                if (slot < chunk.count) {
                    moveCursor(cursor, position, slot, chunk.indexAt(slot));
                    return true;
                }
            }
            if (position + 1 == end) {
                moveCursor(cursor, position, chunk.count, chunk.lastIndex() + 1);
                return false;
            }
            position++;
            slot = 0;
        }
    }

    private static boolean isReadyMatch(MessageCursor cursor, LiveChunk chunk, int slot) {
        return chunk.isReady(slot)
                && (cursor.priority == MessageCursor.ANY_PRIORITY || chunk.priority(slot) == cursor.priority);
    }

    private static int slotAtOrAfter(LiveChunk chunk, long epoch, long index) {
        if (chunk.epoch != epoch) {
            return chunk.epoch < epoch ? chunk.count : 0;
        }
        int slot = chunk.find(index);
        return slot < 0 ? -1 - slot : slot;
    }

    private void moveCursor(MessageCursor cursor, int position, int slot, long index) {
        cursor.chunk = position;
        cursor.slot = slot;
        cursor.epoch = array[position].epoch;
        cursor.index = index;
        cursor.expectedModCount = modCount;
    }

    /** Stores the message in an existing or new slot. Returns its chunk, or null if it is already present. */
    @Nullable
    LiveChunk insert(LiveMessage entry) {
        long epoch = entry.id().epoch();
        long index = entry.id().index();
        if (head == end) {
            return newChunk(end, entry);
        }
        LiveChunk tail = array[end - 1];
        if (tail.epoch == epoch && index > tail.lastIndex() && hasCapacity(tail, index)) {
            tail.insert(tail.count, entry);
            return tail;
        }
        int position = floor(epoch, index);
        if (position < head || array[position].epoch != epoch) {
            int nextPosition = Math.max(head, position + 1);
            if (nextPosition < end && array[nextPosition].epoch == epoch && hasCapacity(array[nextPosition], index)) {
                modCount++;
                array[nextPosition].insert(0, entry);
                return array[nextPosition];
            }
            return newChunk(nextPosition, entry);
        }
        LiveChunk chunk = array[position];
        int slot = chunk.find(index);
        if (slot >= 0) {
            if (chunk.isLive(slot)) {
                return null;
            }
            chunk.fill(slot, entry);
            return chunk;
        }
        slot = -1 - slot;
        if (!hasCapacity(chunk, index)) {
            if (slot == chunk.count) {
                return newChunk(position + 1, entry);
            }
            modCount++;
            LiveChunk right = chunk.split(chunk.count / 2);
            removeEmptyHalf(insertChunk(position + 1, right));
            return insert(entry);
        }
        chunk.insert(slot, entry);
        modCount++;
        return chunk;
    }

    /** Appends a chunk whose messages follow all others. */
    void append(LiveChunk chunk) {
        insertChunk(end, chunk);
    }

    private static boolean hasCapacity(LiveChunk chunk, long index) {
        return chunk.count < LiveChunk.MAX_SLOTS && chunk.canStoreIndex(index);
    }

    /** Removes one of the two chunks that result from a split if it contains only removed messages. */
    private void removeEmptyHalf(int right) {
        LiveChunk left = array[right - 1];
        if (array[right].liveCount == 0) {
            removeChunk(right);
        } else if (left.liveCount == 0) {
            removeChunk(right - 1);
        }
    }

    private LiveChunk newChunk(int position, LiveMessage entry) {
        LiveChunk chunk = spareChunk;
        spareChunk = null;
        boolean isGrowing = position > head && position == end && array[position - 1].count == LiveChunk.MAX_SLOTS;
        if (chunk == null || isGrowing) {
            int slots = isGrowing ? LiveChunk.MAX_SLOTS : LiveChunk.MIN_SLOTS;
            chunk = new LiveChunk(entry.id().epoch(), entry.id().index(), slots);
        } else {
            chunk.reuse(entry.id().epoch(), entry.id().index());
        }
        chunk.insert(0, entry);
        insertChunk(position, chunk);
        return chunk;
    }

    /** Inserts a chunk before the one at the given position, and returns the new chunk's position. */
    private int insertChunk(int position, LiveChunk chunk) {
        if (position == end && head < end && end < array.length) {
            array[end++] = chunk;
            return position;
        }
        modCount++;
        if (position == head && head > 0) {
            array[--head] = chunk;
            return head;
        }
        int insertPosition = position;
        if (end == array.length) {
            insertPosition = position - head;
            growOrShift();
            insertPosition += head;
        }
        System.arraycopy(array, insertPosition, array, insertPosition + 1, end - insertPosition);
        array[insertPosition] = chunk;
        end++;
        return insertPosition;
    }

    /** Moves the chunks to free up space at both ends, mostly at the back, where most chunks are added. */
    private void growOrShift() {
        int size = end - head;
        LiveChunk[] target = size > array.length / 2 ? new LiveChunk[2 * array.length] : array;
        int newHead = (target.length - size) / 8;
        System.arraycopy(array, head, target, newHead, size);
        if (target == array) {
            Arrays.fill(array, Math.max(head, newHead + size), end, null);
        }
        array = target;
        head = newHead;
        end = newHead + size;
    }

    /** Removes the chunk if it is empty, or merges or compacts it if it is sparse. Returns the position of the next chunk. */
    int removeOrCompact(int position) {
        LiveChunk chunk = array[position];
        if (chunk.liveCount == 0) {
            return removeChunk(position);
        }
        if (position > head && position + 1 < end && shouldMerge(array[position - 1], chunk)) {
            array[position - 1].absorb(chunk);
            return removeChunk(position);
        }
        if (position + 1 < end && chunk.count >= MIN_SLOTS_TO_COMPACT && chunk.liveCount <= chunk.count / 4) {
            chunk.compact();
            modCount++;
        }
        return position + 1;
    }

    /** In a compacted queue, each rarely updated key would otherwise keep a chunk of its own. */
    private static boolean shouldMerge(LiveChunk previous, LiveChunk chunk) {
        return chunk.liveCount <= LiveChunk.MIN_SLOTS
                && previous.liveCount < MIN_SLOTS_TO_COMPACT
                && previous.epoch == chunk.epoch
                && previous.canStoreIndex(chunk.lastIndex());
    }

    private int removeChunk(int position) {
        LiveChunk chunk = array[position];
        modCount++;
        if (chunk.slots() <= MAX_SPARE_SLOTS) {
            spareChunk = chunk;
        }
        if (position - head <= end - 1 - position) {
            System.arraycopy(array, head, array, head + 1, position - head);
            array[head++] = null;
            position++;
        } else {
            System.arraycopy(array, position + 1, array, position, end - 1 - position);
            array[--end] = null;
        }
        if (head == end) {
            head = 0;
            end = 0;
            position = 0;
            array = array.length > MAX_RETAINED_CHUNKS ? new LiveChunk[2] : array;
        }
        return position;
    }
}
