package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set of message ids in the manner of a Roaring bitmap: an id takes about a bit if its neighbours are present,
 * and about two bytes if they are not. Not thread-safe.
 */
final class IdBitmap {
    private static final int BLOCK_IDS = 1 << Character.SIZE;

    /** Beyond this size, an array of offsets is larger than a bit for each id of the block. */
    private static final int MAX_OFFSETS = BLOCK_IDS / Character.SIZE;

    /** The blocks by their first id. None is empty. */
    private final TreeMap<MessageId, Block> blocks = new TreeMap<>();

    /** A sorted array of offsets, which is replaced by a bit set when it is full. */
    private static final class Block {
        private char[] offsets = new char[4];
        private @Nullable BitSet bits;
        private int size;

        /** No lower bit is set. Saves a scan for each id that leaves at the head. */
        private int lowestBit;

        boolean contains(char offset) {
            return bits == null ? search(offset) >= 0 : bits.get(offset);
        }

        private int search(char offset) {
            return Arrays.binarySearch(offsets, 0, size, offset);
        }

        /** The offset must be absent. */
        void add(char offset) {
            if (bits == null && size == MAX_OFFSETS) {
                bits = new BitSet(BLOCK_IDS);
                for (char each : offsets) {
                    bits.set(each);
                }
                offsets = new char[0];
            }
            if (bits == null) {
                offsets = size < offsets.length ? offsets : Arrays.copyOf(offsets, Math.min(size * 3 / 2, MAX_OFFSETS));
                int at = -search(offset) - 1;
                System.arraycopy(offsets, at, offsets, at + 1, size - at);
                offsets[at] = offset;
            } else {
                bits.set(offset);
                lowestBit = Math.min(lowestBit, offset);
            }
            size++;
        }

        /** The offset must be present. */
        void remove(char offset) {
            if (bits == null) {
                int at = search(offset);
                System.arraycopy(offsets, at + 1, offsets, at, size - at - 1);
            } else {
                bits.clear(offset);
            }
            size--;
        }

        /** Returns the lowest offset that is not below the given one, or -1. */
        int ceiling(char from) {
            if (bits != null) {
                lowestBit = bits.nextSetBit(lowestBit);
                return bits.nextSetBit(Math.max(from, lowestBit));
            }
            int found = search(from);
            int at = found < 0 ? -found - 1 : found;
            return at < size ? offsets[at] : -1;
        }
    }

    private static char offset(MessageId id) {
        return (char) (id.index() % BLOCK_IDS);
    }

    private static MessageId blockId(MessageId id) {
        return new MessageId(id.epoch(), id.index() - offset(id));
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    boolean contains(MessageId id) {
        Block block = blocks.isEmpty() ? null : blocks.get(blockId(id));
        return block != null && block.contains(offset(id));
    }

    /** Returns false if the id was already present. */
    boolean add(MessageId id) {
        Block block = blocks.computeIfAbsent(blockId(id), key -> new Block());
        boolean isNew = !block.contains(offset(id));
        if (isNew) {
            block.add(offset(id));
        }
        return isNew;
    }

    /** Returns false if the id was absent. */
    boolean remove(MessageId id) {
        Block block = blocks.isEmpty() ? null : blocks.get(blockId(id));
        if (block == null || !block.contains(offset(id))) {
            return false;
        }
        block.remove(offset(id));
        if (block.size == 0) {
            blocks.remove(blockId(id));
        }
        return true;
    }

    /** Removes the blocks that have only lower ids than this one. */
    void trim(MessageId floor) {
        if (!blocks.isEmpty()) {
            blocks.headMap(blockId(floor)).clear();
        }
    }

    /** Returns the lowest id that is not below the given one, or null. */
    @Nullable
    MessageId ceiling(MessageId from) {
        for (Map.Entry<MessageId, Block> block : blocks.tailMap(blockId(from)).entrySet()) {
            MessageId first = block.getKey();
            int offset = block.getValue().ceiling(first.compareTo(from) < 0 ? offset(from) : 0);
            if (offset >= 0) {
                return new MessageId(first.epoch(), first.index() + offset);
            }
        }
        return null;
    }
}
