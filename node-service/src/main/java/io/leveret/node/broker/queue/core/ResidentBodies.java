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
    private static final int MAX_SCANNED_MESSAGES = 4096;
    /** The number of calls to skip after a sweep that reached the end of the queue, unless much is added meanwhile. */
    private static final int CALLS_BETWEEN_SWEEPS = 64;
    /** A lazy queue keeps a few batches in memory, so that a fast consumer needs no disk. */
    private static final long MAX_LAZY_BYTES = 128 * 1024;

    /** Without a backlog, messages are settled before there are so many, which is cheaper than to free them. */
    private static final long MAX_MIRROR_BYTES = 2 << 20;

    private final LiveMessages live;
    private final MemoryBudget budget;
    private final LongPredicate isReadable;
    private final MessageCursor sweepCursor = new MessageCursor();
    private final MessageCursor unjournalledCursor = new MessageCursor();
    private long retainedBytes;
    private boolean isRetaining = true;
    private int callsToSkip;
    private long bytesAfterSweep;
    private boolean isLazy;
    private boolean isDurableMirror;
    private long reportedBytes;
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
    public boolean isOverLimit() {
        return bytes() > maxBytes();
    }

    /**
     * Sets whether this is the mirror of a durable queue. It delivers nothing, so bodies that are on disk would only make work
     * for the garbage collector.
     */
    public void setDurableMirror(boolean isDurableMirror) {
        this.isDurableMirror = isDurableMirror;
    }

    /** Whether it holds more than the least share. */
    public boolean isLarge() {
        return bytes() > MAX_LAZY_BYTES;
    }

    private long maxBytes() {
        long allowedBytes = budget.maxQueueBytes();
        return isLazy ? Math.min(allowedBytes, MAX_LAZY_BYTES) : allowedBytes;
    }

    /**
     * Reports the memory in use, and frees bodies over the limit. Called after batches of events, and when more records
     * are on disk.
     */
    public void trim() {
        reportUsage();
        boolean isAllJournalled = isDurableMirror && live.persistentCount() == live.count();
        long maxBytes = Math.min(maxBytes(), isAllJournalled ? MAX_MIRROR_BYTES : Long.MAX_VALUE);
        // An idle replica gets few calls, so then it neither skips one nor stops at the end of the queue.
        boolean mayRestart = budget.isExceeded();
        callsToSkip = mayRestart ? 0 : callsToSkip;
        int stepsLeft = MAX_SCANNED_MESSAGES;
        while (bytes() > maxBytes && stepsLeft-- > 0) {
            if (callsToSkip > 0 && bytes() - bytesAfterSweep < Math.max(MemoryBudget.MIN_QUEUE_BYTES, maxBytes / 2)) {
                callsToSkip--;
                break;
            }
            callsToSkip = 0;
            if (!live.find(sweepCursor)) {
                restartSweep();
                if (!mayRestart) {
                    break;
                }
                mayRestart = false;
                callsToSkip = 0;
                continue;
            }
            if (live.chunkAt(sweepCursor).residentCount == 0) {
                live.skipChunk(sweepCursor);
                continue;
            }
            if (!tryEvict(maxBytes)) {
                break;
            }
            live.skip(sweepCursor);
        }
        reportUsage();
    }

    /**
     * Frees the body of one message if possible.
     *
     * @return false if the sweep must wait until the record is on disk
     */
    private boolean tryEvict(long maxBytes) {
        LiveChunk chunk = live.chunkAt(sweepCursor);
        int slot = sweepCursor.slot;
        var message = chunk.message(slot);
        if (message == null || chunk.hasFlag(slot, LiveMessage.READ_BACK)) {
            return true;
        }
        if (isRetaining) {
            retainedBytes += message.memoryBytes();
            isRetaining = retainedBytes <= maxBytes / 2;
            if (isRetaining) {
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
        live.detach(sweepCursor);
        return true;
    }

    private void restartSweep() {
        sweepCursor.moveTo(0, 0);
        retainedBytes = 0;
        isRetaining = true;
        callsToSkip = CALLS_BETWEEN_SWEEPS;
        bytesAfterSweep = bytes();
    }

    /**
     * Returns the next messages in memory that are not in the journal, so that they can be written there. Each is
     * returned once, until the end of the queue is reached.
     */
    public List<LiveMessage> nextUnjournalled(long maxBytes) {
        List<LiveMessage> found = new ArrayList<>();
        long bytes = 0;
        for (int stepsLeft = MAX_SCANNED_MESSAGES; stepsLeft > 0 && bytes < maxBytes; stepsLeft--) {
            if (!live.find(unjournalledCursor)) {
                unjournalledCursor.moveTo(0, 0);
                break;
            }
            LiveChunk chunk = live.chunkAt(unjournalledCursor);
            if (chunk.residentCount == 0) {
                live.skipChunk(unjournalledCursor);
                continue;
            }
            var message = chunk.message(unjournalledCursor.slot);
            if (message != null && chunk.position(unjournalledCursor.slot) == LiveMessage.NO_POSITION) {
                found.add(chunk.entry(unjournalledCursor.slot));
                bytes += message.memoryBytes();
            }
            live.skip(unjournalledCursor);
        }
        // The last sweep could not free these, so they count as added since.
        bytesAfterSweep -= bytes;
        return found;
    }

    /** The replica closes. Its share becomes free. */
    public void close() {
        budget.addReplicas(isClosed ? 0 : -1);
        isClosed = true;
        budget.updateUsage(reportedBytes, 0);
        reportedBytes = 0;
    }

    private void reportUsage() {
        long currentBytes = bytes();
        if (currentBytes != reportedBytes) {
            budget.updateUsage(reportedBytes, currentBytes);
            reportedBytes = currentBytes;
        }
    }
}
