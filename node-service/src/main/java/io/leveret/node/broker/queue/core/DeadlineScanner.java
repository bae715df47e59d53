package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Finds ready messages that have expired or are due, anywhere in the queue. Stateless; scans chunk by chunk. */
final class DeadlineScanner {
    private static final Comparator<DueMessage> ORDER =
            Comparator.comparingLong(DueMessage::deadline).thenComparing(DueMessage::id);

    private static final Comparator<LiveChunk> CHUNK_ORDER = Comparator.comparingLong(LiveChunk::earliestDeadline)
            .thenComparingLong(chunk -> chunk.epoch)
            .thenComparingLong(LiveChunk::firstIndex);

    private final LiveMessages live;

    DeadlineScanner(LiveMessages live) {
        this.live = live;
    }

    /** Returns a lower bound on the deadlines of the ready messages, or any one that has passed. */
    long earliestDeadline(long nowMillis) {
        long earliest = LiveMessage.NEVER;
        MessageCursor cursor = new MessageCursor();
        while (earliest > nowMillis && live.findReady(cursor)) {
            LiveChunk chunk = live.chunkAt(cursor);
            if (chunk.earliestDeadline() <= nowMillis) {
                chunk.recomputeEarliestDeadline();
            }
            earliest = Math.min(earliest, chunk.earliestDeadline());
            live.skipChunk(cursor);
        }
        return earliest;
    }

    /** Returns up to {@code maxCount} overdue messages, which are those with the earliest deadlines, in that order. */
    List<MessageId> findDue(long nowMillis, int maxCount) {
        // In the order of their deadlines, the first few chunks have all results, however many messages are overdue.
        PriorityQueue<LiveChunk> chunks = new PriorityQueue<>(CHUNK_ORDER);
        for (MessageCursor cursor = new MessageCursor(); live.findReady(cursor); live.skipChunk(cursor)) {
            if (live.chunkAt(cursor).earliestDeadline() <= nowMillis) {
                chunks.add(live.chunkAt(cursor));
            }
        }
        PriorityQueue<DueMessage> latestFirst = new PriorityQueue<>(ORDER.reversed());
        DueMessage limit = new DueMessage(nowMillis, MessageId.LAST);
        for (LiveChunk chunk = chunks.poll(); chunk != null && mayPrecede(chunk, limit); chunk = chunks.poll()) {
            chunk.recomputeEarliestDeadline();
            for (int slot = chunk.first; slot < chunk.count; slot++) {
                if (chunk.isReady(slot) && chunk.deadline(slot) <= limit.deadline) {
                    latestFirst.add(
                            new DueMessage(chunk.deadline(slot), new MessageId(chunk.epoch, chunk.indexAt(slot))));
                    if (latestFirst.size() > maxCount) {
                        latestFirst.remove();
                        limit = latestFirst.element();
                    }
                }
            }
        }
        return latestFirst.stream().sorted(ORDER).map(DueMessage::id).toList();
    }

    private static boolean mayPrecede(LiveChunk chunk, DueMessage limit) {
        MessageId firstId = new MessageId(chunk.epoch, chunk.firstIndex());
        return ORDER.compare(new DueMessage(chunk.earliestDeadline(), firstId), limit) <= 0;
    }

    private record DueMessage(long deadline, MessageId id) {}
}
