package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.RequeueStateCodec;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The {@link RequeueState}s of {@link #SLOTS} consecutive ids: a bit for each id that has one, and 16 bytes for each
 * <em>run</em> of equal states. Ids without a state do not interrupt a run, because other events take ids between those
 * of the messages. Deterministic. Not thread-safe.
 */
final class RequeueBlock {
    private static final int SLOT_BITS = 10;
    static final int SLOTS = 1 << SLOT_BITS;

    private final BitSet slots;

    /** For each run in slot order, its count and first slot in one element, and its encoded time in the next. */
    private long[] runs = {};

    private int runCount;

    RequeueBlock() {
        this(new BitSet());
    }

    private RequeueBlock(BitSet slots) {
        this.slots = slots;
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    /** Returns the first slot from the given one on that has a state, or -1. */
    int nextSlot(int from) {
        return slots.nextSetBit(from);
    }

    RequeueState get(int slot) {
        return slots.get(slot) ? state(findRun(slot)) : RequeueState.NONE;
    }

    private RequeueState state(int run) {
        return RequeueStateCodec.decode(runs[2 * run] >>> SLOT_BITS, runs[2 * run + 1]);
    }

    private int firstSlot(int run) {
        return (int) (runs[2 * run] & (SLOTS - 1));
    }

    /** Returns the last run that starts at or before the slot, or -1. */
    private int findRun(int slot) {
        int low = 0;
        int high = runCount - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (firstSlot(middle) <= slot) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Replaces the runs that start after the previous slot with a state, and up to the next one. */
    void set(int slot, RequeueState state) {
        int previous = slots.previousSetBit(slot - 1);
        int next = slots.nextSetBit(slot + 1);
        int run = previous < 0 ? 0 : findRun(previous) + 1;
        int end = next < 0 ? runCount : findRun(next) + 1;
        RequeueState nextState = next < 0 ? state : state(end - 1);
        boolean startsRun = previous < 0 || !state(run - 1).equals(state);
        boolean endsRun = !nextState.equals(state);
        moveRuns(end, run + (startsRun ? 1 : 0) + (endsRun ? 1 : 0));
        if (startsRun) {
            putRun(run++, slot, state);
        }
        if (endsRun) {
            putRun(run, next, nextState);
        }
        slots.set(slot);
    }

    private void putRun(int run, int slot, RequeueState state) {
        runs[2 * run] = state.count() << SLOT_BITS | slot;
        runs[2 * run + 1] = RequeueStateCodec.encodeTime(state);
    }

    /** Moves the runs from the given one on, and keeps at most half of the array unused. */
    private void moveRuns(int from, int to) {
        int newCount = runCount + to - from;
        long[] old = runs;
        if (2 * newCount > runs.length || 4 * newCount < runs.length - 4) {
            runs = Arrays.copyOf(old, 2 * (newCount + newCount / 8));
        }
        System.arraycopy(old, 2 * from, runs, 2 * to, 2 * (runCount - from));
        runCount = newCount;
    }

    /** Leaves the slot's run behind until {@link #trim}. */
    void clear(int slot) {
        slots.clear(slot);
    }

    /** Frees the runs without slots, if they are the majority. */
    void trim() {
        if (runCount > 2 * slots.cardinality()) {
            RequeueBlock trimmed = new RequeueBlock();
            slots.stream().forEach(slot -> trimmed.set(slot, get(slot)));
            runs = trimmed.runs;
            runCount = trimmed.runCount;
        }
    }

    void write(RecordWriter out) {
        out.putBytes(slots.toByteArray());
        out.putVarint(runCount);
        for (int i = 0; i < 2 * runCount; i++) {
            out.putVarint(runs[i]);
        }
    }

    static RequeueBlock read(RecordReader in) {
        RequeueBlock block = new RequeueBlock(BitSet.valueOf(in.getBytes()));
        block.runCount = in.getCount();
        block.runs = new long[2 * block.runCount];
        Arrays.setAll(block.runs, i -> in.getVarint());
        boolean isValid = !block.isEmpty() && block.slots.length() <= SLOTS && block.findRun(block.nextSlot(0)) >= 0;
        for (int run = 1; run < block.runCount; run++) {
            isValid &= block.firstSlot(run - 1) < block.firstSlot(run);
        }
        if (!isValid) {
            throw new CodecException("an invalid block of requeue states");
        }
        return block;
    }

    RequeueBlock copy() {
        RequeueBlock copy = new RequeueBlock((BitSet) slots.clone());
        copy.runs = Arrays.copyOf(runs, 2 * runCount);
        copy.runCount = runCount;
        return copy;
    }
}
