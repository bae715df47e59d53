package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.function.Predicate;

/**
 * The deduplication keys of a queue, oldest first, each with the id of its message. A ring buffer holds the entries,
 * and an open-addressing hash table finds the newest entry of a key, so there is no object per key.
 *
 * <p>Forgetting a key can only let a duplicate through, so replicas need not agree on their oldest entries. Keeping the
 * key of a message that was never committed would lose its resend.
 *
 * <p>Deterministic. Owned by the queue's executor. Limited by {@link MessageKey#windowSize} and by {@link KeyMemory}.
 */
public final class KeyWindow {
    static final int NOT_FOUND = -1;

    private static final int MIN_CAPACITY = 16;
    private static final int HIGH = 0;
    private static final int LOW = 1;
    private static final int EPOCH = 2;
    private static final int INDEX = 3;
    private static final int DEADLINE = 4;
    private static final int STRIDE = 5;
    private static final long[] NO_ENTRIES = {};
    private static final int[] NO_BUCKETS = {};

    private long[] entries = NO_ENTRIES;
    /** Holds an entry's slot plus one, or 0 for an empty bucket. At most half full. */
    private int[] buckets = NO_BUCKETS;

    private int capacity;
    private int head;
    private int size;
    /** Set by an undo, after which the hash table may lack an older entry of the same key. */
    private boolean needsRehash;

    public int size() {
        return size;
    }

    long memoryBytes() {
        return (long) entries.length * Long.BYTES + (long) buckets.length * Integer.BYTES;
    }

    /** Returns the slot of the entry at a position, where 0 is the oldest. */
    int slotAt(int position) {
        return (head + position) & (capacity - 1);
    }

    MessageId id(int slot) {
        return new MessageId(entries[slot * STRIDE + EPOCH], entries[slot * STRIDE + INDEX]);
    }

    long expiresAtMillis(int slot) {
        return entries[slot * STRIDE + DEADLINE];
    }

    /** Returns the slot of the key's newest entry, or {@link #NOT_FOUND}. */
    int find(long high, long low) {
        if (needsRehash) {
            resize(capacity);
        }
        return size == 0 ? NOT_FOUND : buckets[bucketOf(high, low)] - 1;
    }

    /** Returns the bucket that holds the key, or else the empty one that would. */
    private int bucketOf(long high, long low) {
        int mask = buckets.length - 1;
        int bucket = (int) low & mask;
        while (buckets[bucket] != 0) {
            int offset = (buckets[bucket] - 1) * STRIDE;
            if (entries[offset + HIGH] == high && entries[offset + LOW] == low) {
                break;
            }
            bucket = (bucket + 1) & mask;
        }
        return bucket;
    }

    private int bucketOf(int slot) {
        return bucketOf(entries[slot * STRIDE + HIGH], entries[slot * STRIDE + LOW]);
    }

    void add(MessageKey key, MessageId id) {
        removeOldest(size - Math.max(0, key.windowSize() - 1));
        append(key.high(), key.low(), id, key.expiresAtMillis());
        releaseUnused();
    }

    private void append(long high, long low, MessageId id, long expiresAtMillis) {
        if (size == capacity) {
            resize(Math.max(MIN_CAPACITY, 2 * capacity));
        }
        int slot = slotAt(size++);
        int offset = slot * STRIDE;
        entries[offset + HIGH] = high;
        entries[offset + LOW] = low;
        entries[offset + EPOCH] = id.epoch();
        entries[offset + INDEX] = id.index();
        entries[offset + DEADLINE] = expiresAtMillis;
        buckets[bucketOf(high, low)] = slot + 1;
    }

    /** Undoes the last {@link #add} if it was for this message. Entries that it evicted stay evicted. */
    public void undoAdd(MessageId id) {
        if (size > 0 && id(slotAt(size - 1)).equals(id)) {
            unlink(slotAt(--size));
            needsRehash = true;
        }
    }

    /** Retains only the newest keys. */
    void trim(int windowSize) {
        if (windowSize == 0) {
            size = 0;
        }
        removeOldest(size - windowSize);
        releaseUnused();
    }

    /** Halves the memory, and leaves room to grow. Returns the number of evicted keys. */
    int shrink() {
        int previousSize = size;
        if (capacity > MIN_CAPACITY) {
            removeOldest(size - capacity / 8 * 3);
            resize(capacity / 2);
        }
        return previousSize - size;
    }

    /** Removes the keys of the messages that do not match. */
    public void retainIf(Predicate<MessageId> filter) {
        int retained = 0;
        for (int position = 0; position < size; position++) {
            int slot = slotAt(position);
            if (filter.test(id(slot))) {
                System.arraycopy(entries, slot * STRIDE, entries, slotAt(retained++) * STRIDE, STRIDE);
            }
        }
        if (retained < size) {
            size = retained;
            resize(capacity);
        }
    }

    private void removeOldest(int count) {
        for (int i = 0; i < count; i++) {
            unlink(head);
            head = slotAt(1);
            size--;
        }
    }

    /** Removes an entry from the hash table, unless a newer entry of its key has replaced it there. */
    private void unlink(int slot) {
        int gap = bucketOf(slot);
        if (buckets[gap] != slot + 1) {
            return;
        }
        // Move later entries of the probe sequence into the gap, so that no tombstone is needed.
        int mask = buckets.length - 1;
        for (int next = (gap + 1) & mask; buckets[next] != 0; next = (next + 1) & mask) {
            int home = (int) entries[(buckets[next] - 1) * STRIDE + LOW] & mask;
            if (((next - home) & mask) >= ((next - gap) & mask)) {
                buckets[gap] = buckets[next];
                gap = next;
            }
        }
        buckets[gap] = 0;
    }

    private void releaseUnused() {
        if (size == 0) {
            resize(0);
        } else if (capacity > MIN_CAPACITY && size < capacity / 4) {
            resize(Math.max(MIN_CAPACITY, 4 * Integer.highestOneBit(size)));
        }
    }

    private void resize(int newCapacity) {
        long[] resized = newCapacity == 0 ? NO_ENTRIES : new long[newCapacity * STRIDE];
        for (int position = 0; position < size; position++) {
            System.arraycopy(entries, slotAt(position) * STRIDE, resized, position * STRIDE, STRIDE);
        }
        entries = resized;
        buckets = newCapacity == 0 ? NO_BUCKETS : new int[2 * newCapacity];
        capacity = newCapacity;
        head = 0;
        needsRehash = false;
        for (int slot = 0; slot < size; slot++) {
            buckets[bucketOf(slot)] = slot + 1;
        }
    }

    KeyWindow copy() {
        KeyWindow copy = new KeyWindow();
        if (size > 0) {
            copy.entries = entries.clone();
            copy.buckets = buckets.clone();
            copy.capacity = capacity;
            copy.head = head;
            copy.size = size;
            copy.needsRehash = needsRehash;
        }
        return copy;
    }

    void write(RecordWriter out) {
        out.putVarint(size);
        for (int position = 0; position < size; position++) {
            int offset = slotAt(position) * STRIDE;
            out.putFixedLong(entries[offset + HIGH]);
            out.putFixedLong(entries[offset + LOW]);
            out.putVarint(entries[offset + EPOCH]);
            out.putVarint(entries[offset + INDEX]);
            out.putVarint(entries[offset + DEADLINE]);
        }
    }

    static KeyWindow read(RecordReader in) {
        KeyWindow window = new KeyWindow();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            window.append(in.getFixedLong(), in.getFixedLong(), in.getId(), in.getVarint());
        }
        return window;
    }
}
