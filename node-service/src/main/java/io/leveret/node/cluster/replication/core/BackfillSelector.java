package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Selects the next missing messages to send to a mirror or a passive queue. Deterministic. */
public final class BackfillSelector {
    private BackfillSelector() {}

    /** Returns the oldest queued messages among the ids, within both limits. The first may exceed the size limit. */
    public static List<LiveMessage> selectBatch(LiveMessages live, IdRangeSet ids, long maxMessages, long maxBytes) {
        List<LiveMessage> selected = new ArrayList<>();
        long bytes = 0;
        MessageId after = MessageId.ZERO;
        while (selected.size() < maxMessages && bytes < maxBytes) {
            LiveMessage next = firstAfter(live, ids, after);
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
     * Returns the first queued message among the ids that follows {@code after}, or null. Settled messages are skipped.
     * They still count as missing on a mirror until the settlement is committed, because a new leader may undo it.
     */
    public static @Nullable LiveMessage firstAfter(LiveMessages live, IdRangeSet ids, MessageId after) {
        MessageId cursor = after;
        while (true) {
            MessageId candidate = ids.firstAfter(cursor);
            if (candidate == null) {
                return null;
            }
            LiveMessage message = live.next(new MessageId(candidate.epoch(), candidate.index() - 1));
            if (message == null || ids.contains(message.id())) {
                return message;
            }
            cursor = message.id();
        }
    }
}
