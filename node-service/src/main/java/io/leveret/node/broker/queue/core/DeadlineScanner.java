package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Finds ready messages that have expired or are due, anywhere in the queue. Stateless; scans chunk by chunk. */
final class DeadlineScanner {
    private static final Comparator<DueMessage> ORDER =
            Comparator.comparingLong(DueMessage::deadline).thenComparing(DueMessage::id);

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
        PriorityQueue<DueMessage> latestFirst = new PriorityQueue<>(ORDER.reversed());
        long latest = nowMillis;
        for (MessageCursor cursor = new MessageCursor(); live.findReady(cursor); live.skipChunk(cursor)) {
            LiveChunk chunk = live.chunkAt(cursor);
            if (chunk.earliestDeadline() <= latest) {
                chunk.recomputeEarliestDeadline();
            }
            for (int slot = cursor.slot; slot < chunk.count && chunk.earliestDeadline() <= latest; slot++) {
                if (chunk.isReady(slot) && chunk.deadline(slot) <= latest) {
                    latestFirst.add(
                            new DueMessage(chunk.deadline(slot), new MessageId(chunk.epoch, chunk.indexAt(slot))));
                    if (latestFirst.size() > maxCount) {
                        latestFirst.remove();
                        latest = latestFirst.element().deadline - 1;
                    }
                }
            }
        }
        return latestFirst.stream().sorted(ORDER).map(DueMessage::id).toList();
    }

    private record DueMessage(long deadline, MessageId id) {}
}
