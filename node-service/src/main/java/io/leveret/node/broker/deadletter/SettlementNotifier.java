package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells target queues which dead letters have permanently left their source, and need no deduplication any more. Owned
 * by the source queue's executor. Holds the dead letters whose removal is not yet committed or reported.
 */
final class SettlementNotifier {
    private static final int MIN_BATCH_SIZE = 256;

    /** A notification makes the target scan all its entries for the source, so batches grow with the backlog. */
    private static final int BACKLOG_DIVISOR = 64;

    private final Publisher publisher;
    private final Map<MessageId, List<QueueHandle>> targetsById = new HashMap<>();
    private final Map<QueueHandle, IdRangeSetBuilder> unreported = new LinkedHashMap<>();
    private MessageId floor = MessageId.ZERO;
    private int unreportedCount;

    SettlementNotifier(Publisher publisher) {
        this.publisher = publisher;
    }

    void onCompleted(MessageId id, List<QueueHandle> targets) {
        targetsById.put(id, targets);
    }

    /** Records committed removals. They are reported once they fill a batch, or at the next {@link #flush}. */
    void onSettled(IdRangeSet ids, MessageId newFloor, long backlog) {
        floor = newFloor;
        for (int range = 0; range < ids.rangeCount(); range++) {
            for (long index = ids.firstIndex(range); index <= ids.lastIndex(range); index++) {
                recordSettled(new MessageId(ids.epoch(range), index));
            }
        }
        if (unreportedCount >= Math.max(MIN_BATCH_SIZE, backlog / BACKLOG_DIVISOR)) {
            flush();
        }
    }

    private void recordSettled(MessageId id) {
        List<QueueHandle> targets = targetsById.remove(id);
        if (targets != null) {
            for (QueueHandle target : targets) {
                unreported
                        .computeIfAbsent(target, key -> new IdRangeSetBuilder())
                        .add(id.epoch(), id.index());
                unreportedCount++;
            }
        }
    }

    void flush() {
        unreported.forEach((target, ids) -> target.onDeadLettersSettled(publisher, floor, ids.build()));
        unreported.clear();
        unreportedCount = 0;
    }
}
