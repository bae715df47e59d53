package io.leveret.node.broker.queue.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Keeps the message bodies of one replica, leader or mirror, within its share of the node's memory budget by evicting
 * bodies that are in the journal. The messages to be delivered next stay longest: a sweep starts at the oldest message,
 * retains as many as fit in half of the share, and evicts later ones. LRU would keep exactly the bodies that are needed
 * last.
 *
 * <p>Owned by the queue's executor. Each call does a bounded amount of work.
 */
public final class ResidentBodies {
    /** Maximum number of messages scanned per call, which takes some tens of microseconds. */
    private static final int MAX_SCANNED_MESSAGES = 4096;
    /** Number of {@link #trim} calls to skip after a full scan of the queue, unless memory use grows sharply. */
    private static final int CALLS_BETWEEN_SWEEPS = 64;
    /** Memory limit for a lazy queue: just enough that a consumer that keeps up causes no disk reads. */
    private static final long MAX_LAZY_BYTES = 128 * 1024;

    /** Memory limit for a mirror. If consumers keep up, messages are acked before any need to be evicted. */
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

    /** {@code isReadable} tests whether the record at a journal position can be read from disk. */
    public ResidentBodies(LiveMessages live, MemoryBudget budget, LongPredicate isReadable) {
        this.live = live;
        this.budget = budget;
        this.isReadable = isReadable;
        budget.addReplicas(1);
    }

    /** Returns the bytes in memory, excluding bodies read for delivery, which {@link DeliveryMemory} counts. */
    private long bytes() {
        return live.residentBytes() - live.readBackBytes();
    }

    /** Sets whether the queue is lazy. A lazy queue keeps almost nothing in memory. */
    public void setLazy(boolean isLazy) {
        this.isLazy = isLazy;
    }

    /** Whether the replica exceeds its memory limit, so bodies should be written to disk to allow eviction. */
    public boolean isOverLimit() {
        return bytes() > maxBytes();
    }

    /** Sets whether this is a mirror of a durable queue, which delivers nothing and so caches few bodies. */
    public void setDurableMirror(boolean isDurableMirror) {
        this.isDurableMirror = isDurableMirror;
    }

    /** Whether the replica holds more in memory than a lazy queue may, which is the lowest possible limit. */
    public boolean isLarge() {
        return bytes() > MAX_LAZY_BYTES;
    }

    private long maxBytes() {
        long allowedBytes = budget.maxQueueBytes();
        return isLazy ? Math.min(allowedBytes, MAX_LAZY_BYTES) : allowedBytes;
    }

    /** Reports memory use to the node's budget, and evicts excess bodies. Called after events and disk writes. */
    public void trim() {
        reportUsage();
        boolean isAllJournalled = isDurableMirror && live.persistentCount() == live.count();
        long maxBytes = Math.min(maxBytes(), isAllJournalled ? MAX_MIRROR_BYTES : Long.MAX_VALUE);
        // trim() is rarely called for an idle replica, so if the node is over budget, scan now and wrap around.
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

    /** Evicts the body at the sweep cursor if possible. Returns false if the sweep must wait for the disk. */
    private boolean tryEvict(long maxBytes) {
        LiveChunk chunk = live.chunkAt(sweepCursor);
        int slot = sweepCursor.slot;
        var message = chunk.message(slot);
        if (message == null || chunk.hasFlag(slot, LiveMessage.READ_BACK)) {
            return true;
        }
        if (isRetaining && !chunk.hasFlag(slot, LiveMessage.DEAD_LETTER)) {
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

    /** Returns the next in-memory messages to write to the journal, each once per pass over the queue. */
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
        // Once written, these messages can be evicted. Count them as growth, to trigger the next scan sooner.
        bytesAfterSweep -= bytes;
        return found;
    }

    /** Removes this replica from the node's memory budget. Idempotent. */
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
