package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A sorted set of message ids that stays small, and quick to update, if they are not consecutive. Not thread-safe. */
final class IdBitmap {
    private static final int BLOCK_IDS = 1024;

    /** The blocks by their first id. None is empty. */
    private final TreeMap<MessageId, BitSet> blocks = new TreeMap<>();

    private static int bit(MessageId id) {
        return (int) (id.index() % BLOCK_IDS);
    }

    private static MessageId blockId(MessageId id) {
        return new MessageId(id.epoch(), id.index() - bit(id));
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    boolean contains(MessageId id) {
        BitSet block = blocks.isEmpty() ? null : blocks.get(blockId(id));
        return block != null && block.get(bit(id));
    }

    /** Returns false if the id was already present. */
    boolean add(MessageId id) {
        BitSet block = blocks.computeIfAbsent(blockId(id), key -> new BitSet());
        boolean isNew = !block.get(bit(id));
        block.set(bit(id));
        return isNew;
    }

    /** Returns false if the id was absent. */
    boolean remove(MessageId id) {
        BitSet block = blocks.isEmpty() ? null : blocks.get(blockId(id));
        if (block == null || !block.get(bit(id))) {
            return false;
        }
        block.clear(bit(id));
        if (block.isEmpty()) {
            blocks.remove(blockId(id));
        }
        return true;
    }

    /** Returns the lowest id that is not below the given one, or null. */
    @Nullable
    MessageId ceiling(MessageId from) {
        for (Map.Entry<MessageId, BitSet> block : blocks.tailMap(blockId(from)).entrySet()) {
            MessageId first = block.getKey();
            int bit = block.getValue().nextSetBit(first.compareTo(from) < 0 ? bit(from) : 0);
            if (bit >= 0) {
                return new MessageId(first.epoch(), first.index() + bit);
            }
        }
        return null;
    }
}
