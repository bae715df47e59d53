package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds ready messages that have expired or are due, anywhere in the queue. Stateless; scans chunk by chunk. */
final class DeadlineScanner {
    private final LiveMessages live;

    DeadlineScanner(LiveMessages live) {
        this.live = live;
    }

    /** Returns a lower bound on the deadlines of the ready messages. */
    long earliestDeadline() {
        long earliest = LiveMessage.NEVER;
        MessageCursor cursor = new MessageCursor();
        while (live.findReady(cursor)) {
            earliest = Math.min(earliest, live.chunkAt(cursor).earliestDeadline());
            live.skipChunk(cursor);
        }
        return earliest;
    }

    /** Marks up to {@code maxCount} overdue messages as unacked, and returns them in deadline order. */
    List<MessageId> takeDue(long nowMillis, int maxCount) {
        List<DueMessage> due = new ArrayList<>();
        MessageCursor cursor = new MessageCursor();
        while (due.size() < maxCount && live.findReady(cursor)) {
            LiveChunk chunk = live.chunkAt(cursor);
            if (chunk.earliestDeadline() <= nowMillis) {
                takeDue(chunk, cursor, nowMillis, maxCount, due);
                chunk.recomputeEarliestDeadline();
            }
            live.skipChunk(cursor);
        }
        return due.stream()
                .sorted(Comparator.comparingLong(DueMessage::deadline))
                .map(DueMessage::id)
                .toList();
    }

    private void takeDue(LiveChunk chunk, MessageCursor cursor, long nowMillis, int maxCount, List<DueMessage> due) {
        for (int slot = cursor.slot; slot < chunk.count && due.size() < maxCount; slot++) {
            if (chunk.isReady(slot) && chunk.deadline(slot) <= nowMillis) {
                cursor.slot = slot;
                cursor.index = chunk.indexAt(slot);
                due.add(new DueMessage(chunk.deadline(slot), cursor.id()));
                live.markUnacked(cursor);
            }
        }
    }

    private record DueMessage(long deadline, MessageId id) {}
}
