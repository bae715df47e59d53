package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds ready messages by their deadlines, wherever they are in the queue. Each search takes a step for every 512
 * messages, and needs no memory between searches.
 */
final class DeadlineScanner {
    private final LiveMessages live;

    DeadlineScanner(LiveMessages live) {
        this.live = live;
    }

    /** A time before which no ready message has its deadline. */
    long earliestDeadline() {
        long earliest = LiveMessage.NEVER;
        MessageCursor cursor = new MessageCursor();
        while (live.findReady(cursor)) {
            earliest = Math.min(earliest, live.chunkAt(cursor).earliestDeadline());
            live.skipChunk(cursor);
        }
        return earliest;
    }

    /**
     * Marks messages as unacked whose deadline has come.
     *
     * @return at most {@code max} of them, the earliest deadline first
     */
    List<MessageId> take(long nowMillis, int max) {
        List<DueMessage> due = new ArrayList<>();
        MessageCursor cursor = new MessageCursor();
        while (due.size() < max && live.findReady(cursor)) {
            LiveChunk chunk = live.chunkAt(cursor);
            if (chunk.earliestDeadline() <= nowMillis) {
                take(chunk, cursor, nowMillis, max, due);
                chunk.measureDeadlines();
            }
            live.skipChunk(cursor);
        }
        return due.stream()
                .sorted(Comparator.comparingLong(DueMessage::deadline))
                .map(DueMessage::id)
                .toList();
    }

    private void take(LiveChunk chunk, MessageCursor cursor, long nowMillis, int max, List<DueMessage> due) {
        for (int slot = cursor.slot; slot < chunk.count && due.size() < max; slot++) {
            if (chunk.isReady(slot) && chunk.deadline(slot) <= nowMillis) {
                cursor.slot = slot;
                cursor.index = chunk.indexAt(slot);
                due.add(new DueMessage(chunk.deadline(slot), cursor.id()));
                live.takeOut(cursor);
            }
        }
    }

    private record DueMessage(long deadline, MessageId id) {}
}
