package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** A FIFO queue of message ids that takes 16 bytes for each. Not thread-safe. */
final class IdQueue {
    private static final int BLOCK_LONGS = 128;

    private final ArrayDeque<long[]> blocks = new ArrayDeque<>(1);
    private int readOffset;
    private int writeOffset = BLOCK_LONGS;

    void add(MessageId id) {
        if (writeOffset == BLOCK_LONGS) {
            blocks.add(new long[BLOCK_LONGS]);
            writeOffset = 0;
        }
        long[] block = blocks.getLast();
        block[writeOffset++] = id.epoch();
        block[writeOffset++] = id.index();
    }

    @Nullable
    MessageId poll() {
        long[] block = blocks.peek();
        if (block == null || (blocks.size() == 1 && readOffset == writeOffset)) {
            return null;
        }
        MessageId id = new MessageId(block[readOffset], block[readOffset + 1]);
        readOffset += 2;
        if (readOffset == BLOCK_LONGS) {
            blocks.remove();
            readOffset = 0;
        }
        return id;
    }
}
