package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.RequeueStateCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RequeueState} of each requeued message of a queue. Stored in blocks of 64 consecutive ids, which take 16 to
 * 20 bytes per message, plus about 110 per block. Deterministic. Owned by the queue's executor.
 */
final class RequeueCounts {
    private static final int BLOCK_IDS = Long.SIZE;

    /** The blocks by their first id. None is empty. */
    private final TreeMap<MessageId, Block> blocks = new TreeMap<>();

    private boolean hasDueTimes;

    /** The block that was found last, and its key. Saves the lookup for consecutive ids. */
    private @Nullable Block cachedBlock;

    private MessageId cachedKey = MessageId.ZERO;

    private static final class Block {
        /** Has a bit for each id with a state. */
        long mask;

        /** The count and the due time for each bit of the mask, and up to a quarter of spare capacity. */
        long[] values = {};

        int offset(int bit) {
            return 2 * Long.bitCount(mask & ((1L << bit) - 1));
        }

        boolean has(int bit) {
            return (mask & 1L << bit) != 0;
        }

        RequeueState get(int bit) {
            return RequeueStateCodec.decode(values[offset(bit)], values[offset(bit) + 1]);
        }

        void set(int bit, RequeueState state) {
            int offset = offset(bit);
            if (!has(bit)) {
                int used = 2 * Long.bitCount(mask);
                if (used == values.length) {
                    values = Arrays.copyOf(values, Math.min(2 * BLOCK_IDS, used + 2 + used / 8 * 2));
                }
                System.arraycopy(values, offset, values, offset + 2, used - offset);
                mask |= 1L << bit;
            }
            values[offset] = state.count();
            values[offset + 1] = RequeueStateCodec.encodeTime(state);
        }

        void retain(long retained) {
            long[] newValues = new long[2 * Long.bitCount(retained)];
            int offset = 0;
            for (long rest = retained; rest != 0; rest &= rest - 1) {
                System.arraycopy(values, offset(Long.numberOfTrailingZeros(rest)), newValues, offset, 2);
                offset += 2;
            }
            mask = retained;
            values = newValues;
        }
    }

    @FunctionalInterface
    interface Visitor {
        void visit(long epoch, long index, RequeueState state);
    }

    private static MessageId blockId(long epoch, long index) {
        return new MessageId(epoch, index - bit(index));
    }

    private static int bit(long index) {
        return (int) (index & (BLOCK_IDS - 1));
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    /** Whether any message has had a due time. If not, a shorter encoding is used. */
    boolean hasDueTimes() {
        return hasDueTimes;
    }

    private @Nullable Block findBlock(long epoch, long index) {
        if (cachedBlock == null || cachedKey.epoch() != epoch || cachedKey.index() != index - bit(index)) {
            cachedKey = blockId(epoch, index);
            cachedBlock = blocks.get(cachedKey);
        }
        return cachedBlock;
    }

    RequeueState get(long epoch, long index) {
        Block block = blocks.isEmpty() ? null : findBlock(epoch, index);
        return block != null && block.has(bit(index)) ? block.get(bit(index)) : RequeueState.NONE;
    }

    void set(long epoch, long index, RequeueState state) {
        Block block = findBlock(epoch, index);
        if (block == null) {
            block = new Block();
            blocks.put(blockId(epoch, index), block);
        }
        block.set(bit(index), state);
        hasDueTimes |= RequeueStateCodec.encodeTime(state) != RequeueState.NOT_DELAYED;
    }

    void set(IdRangeSet ids, RequeueState state) {
        for (int range = 0; range < ids.rangeCount(); range++) {
            for (long index = ids.firstIndex(range); index <= ids.lastIndex(range); index++) {
                set(ids.epoch(range), index, state);
            }
        }
    }

    /** Visits the messages in id order. The visitor may replace the state of the current one. */
    void forEach(Visitor visitor) {
        blocks.forEach((first, block) -> {
            for (long rest = block.mask; rest != 0; rest &= rest - 1) {
                int bit = Long.numberOfTrailingZeros(rest);
                visitor.visit(first.epoch(), first.index() + bit, block.get(bit));
            }
        });
    }

    /** Returns the events that set the current states of these messages, one for each distinct state. */
    List<QueueEvent.Requeued> toEvents(IdRangeSet ids) {
        Map<RequeueState, IdRangeSetBuilder> groups = new LinkedHashMap<>();
        for (int range = 0; range < ids.rangeCount(); range++) {
            long epoch = ids.epoch(range);
            for (long index = ids.firstIndex(range); index <= ids.lastIndex(range); index++) {
                groups.computeIfAbsent(get(epoch, index), state -> new IdRangeSetBuilder())
                        .add(epoch, index);
            }
        }
        groups.remove(RequeueState.NONE);
        List<QueueEvent.Requeued> events = new ArrayList<>();
        groups.forEach((state, group) -> events.add(new QueueEvent.Requeued(group.build(), state)));
        return events;
    }

    /** Removes the states of those ids in from..to (inclusive) that are not in the queue. */
    void removeAbsent(MessageId from, MessageId to, LiveMessages live) {
        Iterator<Map.Entry<MessageId, Block>> entries = blocks.subMap(
                        blockId(from.epoch(), from.index()), true, to, true)
                .entrySet()
                .iterator();
        while (entries.hasNext()) {
            Map.Entry<MessageId, Block> entry = entries.next();
            MessageId first = entry.getKey();
            Block block = entry.getValue();
            long retained = block.mask;
            for (long rest = block.mask; rest != 0; rest &= rest - 1) {
                MessageId id = new MessageId(first.epoch(), first.index() + Long.numberOfTrailingZeros(rest));
                if (id.compareTo(from) >= 0 && id.compareTo(to) <= 0 && !live.contains(id)) {
                    retained &= ~Long.lowestOneBit(rest);
                }
            }
            if (retained == 0) {
                entries.remove();
                cachedBlock = null;
            } else if (retained != block.mask) {
                block.retain(retained);
            }
        }
    }

    RequeueCounts copy() {
        RequeueCounts copy = new RequeueCounts();
        blocks.forEach((first, block) -> {
            Block blockCopy = new Block();
            blockCopy.mask = block.mask;
            blockCopy.values = block.values.clone();
            copy.blocks.put(first, blockCopy);
        });
        copy.hasDueTimes = hasDueTimes;
        return copy;
    }

    /** Writes runs of consecutive ids that have the same state. A run lies within one block. */
    void write(RecordWriter out, boolean withDueTimes) {
        out.putVarint(blocks.values().stream()
                .mapToLong(block -> Long.bitCount(runStarts(block)))
                .sum());
        blocks.forEach((first, block) -> {
            long starts = runStarts(block);
            for (long rest = starts; rest != 0; rest &= rest - 1) {
                int bit = Long.numberOfTrailingZeros(rest);
                RequeueState state = block.get(bit);
                out.putId(new MessageId(first.epoch(), first.index() + bit));
                out.putVarint(Long.numberOfTrailingZeros(~((block.mask & ~starts) >>> bit >>> 1)));
                out.putVarint(state.count());
                if (withDueTimes) {
                    out.putVarint(RequeueStateCodec.encodeTime(state));
                }
            }
        });
    }

    private static long runStarts(Block block) {
        long starts = 0;
        for (long rest = block.mask; rest != 0; rest &= rest - 1) {
            int bit = Long.numberOfTrailingZeros(rest);
            if (bit == 0 || !block.has(bit - 1) || !block.get(bit - 1).equals(block.get(bit))) {
                starts |= 1L << bit;
            }
        }
        return starts;
    }

    static RequeueCounts read(RecordReader in, boolean withDueTimes) {
        RequeueCounts counts = new RequeueCounts();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            MessageId first = in.getId();
            int extraIds = in.getInt();
            if (extraIds >= BLOCK_IDS) {
                throw new CodecException("a run of requeue counts that is too long");
            }
            RequeueState state =
                    RequeueStateCodec.decode(in.getVarint(), withDueTimes ? in.getVarint() : RequeueState.NOT_DELAYED);
            for (int i = 0; i <= extraIds; i++) {
                counts.set(first.epoch(), first.index() + i, state);
            }
        }
        return counts;
    }
}
