package io.leveret.node.cluster.replication.flow;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.TrafficClass;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the disk reads for the backfills and merges of all queues on this node. Each read needs a {@link Permit},
 * which is only granted while its link has spare credit. The replica that lacks the fewest messages goes first, so
 * queues synchronise one after another and a long backlog does not delay short ones.
 *
 * <p>Allows {@link #MAX_READS} reads totalling {@link #MAX_BYTES}, or one larger message, at a time. Thread-safe.
 */
public final class SyncScheduler {
    /** Priority of reads for a merge. They go first and ignore alarms, since no other replica has their messages. */
    public static final long MERGE_PRIORITY = -1;

    static final int MAX_READS = 8;
    static final long MAX_BYTES = 4 << 20;

    private static final Comparator<Permit> ORDER = Comparator.<Permit>comparingLong(
                    permit -> permit.request.missingCount())
            .thenComparingLong(permit -> permit.sequence);

    /** @param missingCount the number of messages that the receiver lacks, or {@link #MERGE_PRIORITY} */
    public record Request(PeerLink link, long missingCount, long bytes) {}

    /** Reserves the memory for one read until its messages are in the link's outbox. */
    public final class Permit {
        private final Request request;
        private final Consumer<Permit> onGranted;
        private final long sequence = nextSequence++;

        private Permit(Request request, Consumer<Permit> onGranted) {
            this.request = request;
            this.onGranted = onGranted;
        }

        public long bytes() {
            return request.bytes();
        }

        /** Releases the permit's memory, so that further reads can start. Must be called exactly once. */
        public void release() {
            synchronized (SyncScheduler.this) {
                activeReads--;
                reservedBytes -= bytes();
                dispatch();
            }
        }
    }

    private final Map<PeerLink, TreeSet<Permit>> waiting = new HashMap<>();
    private long nextSequence;
    private int activeReads;
    private long reservedBytes;
    private boolean isBackfillPaused;

    /** @param onGranted may run on any thread with the lock held, so it must only hand off the permit */
    public synchronized Permit submit(Request request, Consumer<Permit> onGranted) {
        Permit permit = new Permit(request, onGranted);
        waiting.computeIfAbsent(request.link(), link -> new TreeSet<>(ORDER)).add(permit);
        dispatch();
        return permit;
    }

    /** Cancels a waiting permit. A permit that was already granted is still passed to its callback. */
    public synchronized void cancel(Permit permit) {
        remove(permit);
        dispatch();
    }

    private void remove(Permit permit) {
        waiting.computeIfPresent(permit.request.link(), (link, queue) -> {
            queue.remove(permit);
            return queue.isEmpty() ? null : queue;
        });
    }

    /** Pauses backfills during a memory or disk alarm, or resumes them. */
    public synchronized void setBackfillPaused(boolean isPaused) {
        isBackfillPaused = isPaused;
        dispatch();
    }

    /** Grants as many permits as fit. Must be called when a link regains credit or closes. */
    public synchronized void dispatch() {
        for (TreeSet<Permit> queue = nextReadyQueue(); queue != null; queue = nextReadyQueue()) {
            Permit first = queue.first();
            if (activeReads > 0 && (activeReads >= MAX_READS || reservedBytes + first.bytes() > MAX_BYTES)) {
                return;
            }
            remove(first);
            activeReads++;
            reservedBytes += first.bytes();
            first.onGranted.accept(first);
        }
    }

    private @Nullable TreeSet<Permit> nextReadyQueue() {
        TreeSet<Permit> best = null;
        for (TreeSet<Permit> queue : waiting.values()) {
            if (isReady(queue.first().request) && (best == null || ORDER.compare(queue.first(), best.first()) < 0)) {
                best = queue;
            }
        }
        return best;
    }

    /** Returns whether the read may start. True for a closed link, so that the requester notices the disconnect. */
    private boolean isReady(Request request) {
        return !request.link().isOpen()
                || (request.link().isWritable(TrafficClass.BACKFILL)
                        && (!isBackfillPaused || request.missingCount() == MERGE_PRIORITY));
    }
}
