package io.leveret.node.broker.message;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of message ids, stored as the differences between their indexes. Evenly spaced ids take no memory, and
 * others about a byte if they are close together. Not thread-safe.
 *
 * <pre>
 * run = (zigzag(step) × 4 + flags) [epoch] [length]        flags: 1 has an epoch, 2 has a length other than 1
 * </pre>
 */
public final class IdQueue {
    private static final int HAS_EPOCH = 1;
    private static final int HAS_LENGTH = 2;
    private static final int BLOCK_BYTES = 1024;

    private final ArrayDeque<byte[]> blocks = new ArrayDeque<>(1);
    private final RecordWriter lastBlock = new RecordWriter(16);
    private RecordReader firstBlock = new RecordReader(new byte[0]);

    /** The run that is being read, and the last id that was polled. */
    private final Run head = new Run();

    /** The run that is not encoded yet, and the last id that was added. */
    private final Run tail = new Run();

    private long encodedEpoch;
    private long size;

    private static final class Run {
        long epoch;
        long index;
        long step;
        long length;
    }

    public long size() {
        return size;
    }

    public void add(MessageId id) {
        long step = id.index() - tail.index;
        if (id.epoch() != tail.epoch || step != tail.step) {
            encodeTail();
        }
        tail.epoch = id.epoch();
        tail.index = id.index();
        tail.step = step;
        tail.length++;
        size++;
    }

    private void encodeTail() {
        if (tail.length == 0) {
            return;
        }
        int flags = (tail.epoch != encodedEpoch ? HAS_EPOCH : 0) | (tail.length > 1 ? HAS_LENGTH : 0);
        lastBlock.putVarint((tail.step << 1 ^ tail.step >> 63) << 2 | flags);
        if ((flags & HAS_EPOCH) != 0) {
            lastBlock.putVarint(tail.epoch);
        }
        if ((flags & HAS_LENGTH) != 0) {
            lastBlock.putVarint(tail.length);
        }
        encodedEpoch = tail.epoch;
        tail.length = 0;
        if (lastBlock.length() >= BLOCK_BYTES) {
            sealLastBlock();
        }
    }

    private void sealLastBlock() {
        if (lastBlock.length() > 0) {
            blocks.add(lastBlock.toByteArray());
            lastBlock.reset();
        }
    }

    public @Nullable MessageId poll() {
        if (size == 0) {
            return null;
        } else if (head.length == 0) {
            decodeHead();
        }
        head.index += head.step;
        head.length--;
        size--;
        return new MessageId(head.epoch, head.index);
    }

    private void decodeHead() {
        if (firstBlock.remaining() == 0) {
            if (blocks.isEmpty()) {
                encodeTail();
                sealLastBlock();
            }
            firstBlock = new RecordReader(blocks.remove());
        }
        long header = firstBlock.getVarint();
        head.step = header >>> 3 ^ -(header >>> 2 & 1);
        head.epoch = (header & HAS_EPOCH) != 0 ? firstBlock.getVarint() : head.epoch;
        head.length = (header & HAS_LENGTH) != 0 ? firstBlock.getVarint() : 1;
    }
}
