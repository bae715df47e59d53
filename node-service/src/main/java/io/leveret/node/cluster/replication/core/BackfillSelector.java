package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the next messages for a mirror or a passive copy that lacks them. Pure. */
public final class BackfillSelector {
    private BackfillSelector() {}

    /** The oldest live messages among the ids, within both limits. A single message may exceed the bytes. */
    public static List<LiveMessage> selectBatch(
            LiveMessages live, IdRangeSet missingIds, long maxMessages, long maxBytes) {
        List<LiveMessage> selected = new ArrayList<>();
        long bytes = 0;
        MessageId after = MessageId.ZERO;
        while (selected.size() < maxMessages && bytes < maxBytes) {
            LiveMessage next = firstAfter(live, missingIds, after);
            if (next == null) {
                break;
            }
            bytes += next.bytes();
            if (bytes > maxBytes && !selected.isEmpty()) {
                break;
            }
            after = next.id();
            selected.add(next);
        }
        return selected;
    }

    /**
     * The first live message among the ids after this one; null if there is none. A settled message is passed over. For a
     * mirror it counts as missing until the settle is committed, because a new leader may undo it.
     */
    public static @Nullable LiveMessage firstAfter(LiveMessages live, IdRangeSet missingIds, MessageId after) {
        MessageId cursor = after;
        while (true) {
            MessageId candidate = missingIds.firstAfter(cursor);
            if (candidate == null) {
                return null;
            }
            LiveMessage message = live.next(new MessageId(candidate.epoch(), candidate.index() - 1));
            if (message == null || missingIds.contains(message.id())) {
                return message;
            }
            cursor = message.id();
        }
    }
}
