package io.leveret.node.broker.queue.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Keeps the message bodies of one replica within its share of the node's memory budget. It frees bodies that the
 * journal has on disk. Leaders and mirrors use it. The messages that are delivered next stay longest: a sweep begins
 * with the oldest messages, keeps as many as fit into half of the share, and frees later ones.
 *
 * <p>Owned by the queue's executor. Each call does a bounded amount of work.
 */
public final class ResidentBodies {
    /** The most messages that one call looks at, which takes some tens of microseconds. */
    private static final int LOOKED_AT_MAX = 4096;
    /** The number of calls to skip after a sweep that reached the end of the queue, unless much is added meanwhile. */
    private static final int CALLS_BETWEEN_SWEEPS = 64;
    /** A lazy queue keeps a few batches in memory, so that a fast consumer needs no disk. */
    private static final long LAZY_BYTES_MAX = 128 * 1024;

    /** Without a backlog, messages are settled before there are so many, which is cheaper than to free them. */
    private static final long UNREAD_BYTES_MAX = 2 << 20;

    private final LiveMessages live;
    private final MemoryBudget budget;
    private final LongPredicate isReadable;
    private final MessageCursor sweep = new MessageCursor();
    private final MessageCursor unplaced = new MessageCursor();
    private long kept;
    private boolean isKeeping = true;
    private int callsToWait;
    private long sweptBytes;
    private boolean isLazy;
    private boolean isUnread;
    private long reported;
    private boolean isClosed;

    /** @param isReadable whether the journal has a position on disk */
    public ResidentBodies(LiveMessages live, MemoryBudget budget, LongPredicate isReadable) {
        this.live = live;
        this.budget = budget;
        this.isReadable = isReadable;
        budget.addReplicas(1);
    }

    /** Bodies that were read for deliveries count against {@link DeliveryMemory} instead. */
    private long bytes() {
        return live.residentBytes() - live.readBackBytes();
    }

    /** Sets whether the queue is lazy. A lazy queue keeps almost nothing in memory. */
    public void setLazy(boolean isLazy) {
        this.isLazy = isLazy;
    }

    /**
     * Whether the replica uses more than its share. Then messages that are not in the journal should be written there,
     * too.
     */
    public boolean isOver() {
        return bytes() > bytesMax();
    }

    /**
     * Sets whether this is the mirror of a durable queue. It delivers nothing, so bodies that are on disk would only make work
     * for the garbage collector.
     */
    public void setUnread(boolean isUnread) {
        this.isUnread = isUnread;
    }

    /** Whether it holds more than the least share. */
    public boolean isLarge() {
        return bytes() > LAZY_BYTES_MAX;
    }

    private long bytesMax() {
        long allowed = budget.queueBytesMax();
        return isLazy ? Math.min(allowed, LAZY_BYTES_MAX) : allowed;
    }

    /**
     * Reports the memory in use, and frees bodies over the limit. Called after batches of events, and when more records
     * are on disk.
     */
    public void trim() {
        report();
        boolean isAllJournalled = isUnread && live.persistentCount() == live.count();
        long bytesMax = Math.min(bytesMax(), isAllJournalled ? UNREAD_BYTES_MAX : Long.MAX_VALUE);
        // An idle replica gets few calls, so then it neither skips one nor stops at the end of the queue.
        boolean mayRestart = budget.isExceeded();
        callsToWait = mayRestart ? 0 : callsToWait;
        int looks = LOOKED_AT_MAX;
        while (bytes() > bytesMax && looks-- > 0) {
            if (callsToWait > 0 && bytes() - sweptBytes < Math.max(MemoryBudget.QUEUE_BYTES_MIN, bytesMax / 2)) {
                callsToWait--;
                break;
            }
            callsToWait = 0;
            if (!live.find(sweep)) {
                startAgain();
                if (!mayRestart) {
                    break;
                }
                mayRestart = false;
                callsToWait = 0;
                continue;
            }
            if (live.chunkAt(sweep).resident == 0) {
                live.skipChunk(sweep);
                continue;
            }
            if (!letGo(bytesMax)) {
                break;
            }
            live.skip(sweep);
        }
        report();
    }

    /**
     * Frees the body of one message if possible.
     *
     * @return false if the sweep must wait until the record is on disk
     */
    private boolean letGo(long bytesMax) {
        LiveChunk chunk = live.chunkAt(sweep);
        int slot = sweep.slot;
        var message = chunk.message(slot);
        if (message == null || chunk.has(slot, LiveMessage.READ_BACK)) {
            return true;
        }
        if (isKeeping) {
            kept += message.memoryBytes();
            isKeeping = kept <= bytesMax / 2;
            if (isKeeping) {
                return true;
            }
        }
        long position = chunk.position(slot);
        if (position == LiveMessage.NO_POSITION) {
            return true;
        }
        if (!isReadable.test(position)) {
            return false;
        }
        live.detach(sweep);
        return true;
    }

    private void startAgain() {
        sweep.moveTo(0, 0);
        kept = 0;
        isKeeping = true;
        callsToWait = CALLS_BETWEEN_SWEEPS;
        sweptBytes = bytes();
    }

    /**
     * Returns the next messages in memory that are not in the journal, so that they can be written there. Each is
     * returned once, until the end of the queue is reached.
     */
    public List<LiveMessage> unplaced(long bytesMax) {
        List<LiveMessage> found = new ArrayList<>();
        long bytes = 0;
        for (int looks = LOOKED_AT_MAX; looks > 0 && bytes < bytesMax; looks--) {
            if (!live.find(unplaced)) {
                unplaced.moveTo(0, 0);
                break;
            }
            LiveChunk chunk = live.chunkAt(unplaced);
            if (chunk.resident == 0) {
                live.skipChunk(unplaced);
                continue;
            }
            var message = chunk.message(unplaced.slot);
            if (message != null && chunk.position(unplaced.slot) == LiveMessage.NO_POSITION) {
                found.add(chunk.entry(unplaced.slot));
                bytes += message.memoryBytes();
            }
            live.skip(unplaced);
        }
        // The last sweep could not free these, so they count as added since.
        sweptBytes -= bytes;
        return found;
    }

    /** The replica closes. Its share becomes free. */
    public void close() {
        budget.addReplicas(isClosed ? 0 : -1);
        isClosed = true;
        budget.changed(reported, 0);
        reported = 0;
    }

    private void report() {
        long now = bytes();
        if (now != reported) {
            budget.changed(reported, now);
            reported = now;
        }
    }
}
