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
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RequeueState} of each requeued message and pending dead letter of a queue. A backlog with equal states takes
 * a third of a byte per id: see {@link RequeueBlock}. Deterministic. Owned by the queue's executor.
 */
final class RequeueCounts {
    /** An encoded run does not cross a multiple of this. */
    private static final int MAX_ENCODED_RUN = 64;

    /** The blocks by their first id. None is empty. */
    private final TreeMap<MessageId, RequeueBlock> blocks = new TreeMap<>();

    private boolean hasDueTimes;

    /** The block that was found last, and its key. Saves the lookup for consecutive ids. */
    private @Nullable RequeueBlock cachedBlock;

    private MessageId cachedKey = MessageId.ZERO;

    @FunctionalInterface
    interface Visitor {
        void visit(long epoch, long index, RequeueState state);
    }

    private static MessageId blockId(long epoch, long index) {
        return new MessageId(epoch, index - slot(index));
    }

    private static int slot(long index) {
        return (int) (index & (RequeueBlock.SLOTS - 1));
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    /** Whether any message has had a due time. If not, a shorter encoding is used. */
    boolean hasDueTimes() {
        return hasDueTimes;
    }

    private @Nullable RequeueBlock findBlock(long epoch, long index) {
        if (cachedBlock == null || cachedKey.epoch() != epoch || cachedKey.index() != index - slot(index)) {
            cachedKey = blockId(epoch, index);
            cachedBlock = blocks.get(cachedKey);
        }
        return cachedBlock;
    }

    RequeueState get(long epoch, long index) {
        RequeueBlock block = blocks.isEmpty() ? null : findBlock(epoch, index);
        return block == null ? RequeueState.NONE : block.get(slot(index));
    }

    void set(long epoch, long index, RequeueState state) {
        RequeueBlock block = findBlock(epoch, index);
        if (block == null) {
            block = new RequeueBlock();
            blocks.put(blockId(epoch, index), block);
        }
        block.set(slot(index), state);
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
            for (int slot = block.nextSlot(0); slot >= 0; slot = block.nextSlot(slot + 1)) {
                visitor.visit(first.epoch(), first.index() + slot, block.get(slot));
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
        Iterator<Map.Entry<MessageId, RequeueBlock>> entries = blocks.subMap(
                        blockId(from.epoch(), from.index()), true, to, true)
                .entrySet()
                .iterator();
        while (entries.hasNext()) {
            Map.Entry<MessageId, RequeueBlock> entry = entries.next();
            MessageId first = entry.getKey();
            RequeueBlock block = entry.getValue();
            int slot = block.nextSlot(first.compareTo(from) < 0 ? slot(from.index()) : 0);
            for (; slot >= 0; slot = block.nextSlot(slot + 1)) {
                MessageId id = new MessageId(first.epoch(), first.index() + slot);
                if (id.compareTo(to) > 0) {
                    break;
                } else if (!live.contains(id)) {
                    block.clear(slot);
                }
            }
            if (block.isEmpty()) {
                entries.remove();
                cachedBlock = null;
            } else {
                block.trim();
            }
        }
    }

    RequeueCounts copy() {
        RequeueCounts copy = new RequeueCounts();
        blocks.forEach((first, block) -> copy.blocks.put(first, block.copy()));
        copy.hasDueTimes = hasDueTimes;
        return copy;
    }

    /** Writes the blocks as they are. Scattered ids take a few bits each, instead of the ten bytes of {@link #write}. */
    void writeBlocks(RecordWriter out) {
        out.putVarint(blocks.size());
        blocks.forEach((first, block) -> {
            out.putId(first);
            block.write(out);
        });
    }

    static RequeueCounts readBlocks(RecordReader in, boolean hasDueTimes) {
        RequeueCounts counts = new RequeueCounts();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            MessageId first = in.getId();
            counts.blocks.put(blockId(first.epoch(), first.index()), RequeueBlock.read(in));
        }
        counts.hasDueTimes = hasDueTimes;
        return counts;
    }

    /** Writes runs of consecutive ids that have the same state. May be called from any thread if nothing changes. */
    void write(RecordWriter out, boolean withDueTimes) {
        long[] runCount = {0};
        forEachRun((first, length, state) -> runCount[0]++);
        out.putVarint(runCount[0]);
        forEachRun((first, length, state) -> {
            out.putId(first);
            out.putVarint(length - 1);
            out.putVarint(state.count());
            if (withDueTimes) {
                out.putVarint(RequeueStateCodec.encodeTime(state));
            }
        });
    }

    @FunctionalInterface
    private interface RunVisitor {
        void visit(MessageId first, int length, RequeueState state);
    }

    private void forEachRun(RunVisitor visitor) {
        blocks.forEach((first, block) -> {
            int end;
            for (int slot = block.nextSlot(0); slot >= 0; slot = block.nextSlot(end)) {
                RequeueState state = block.get(slot);
                end = slot + 1;
                while (end % MAX_ENCODED_RUN != 0
                        && block.nextSlot(end) == end
                        && block.get(end).equals(state)) {
                    end++;
                }
                visitor.visit(new MessageId(first.epoch(), first.index() + slot), end - slot, state);
            }
        });
    }

    static RequeueCounts read(RecordReader in, boolean withDueTimes) {
        RequeueCounts counts = new RequeueCounts();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            MessageId first = in.getId();
            int extraIds = in.getInt();
            if (extraIds >= MAX_ENCODED_RUN) {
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
