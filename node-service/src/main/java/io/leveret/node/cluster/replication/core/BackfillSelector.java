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
    public static List<LiveMessage> next(LiveMessages live, IdRangeSet missing, long messagesMax, long bytesMax) {
        List<LiveMessage> wanted = new ArrayList<>();
        long bytes = 0;
        MessageId after = MessageId.ZERO;
        while (wanted.size() < messagesMax && bytes < bytesMax) {
            LiveMessage next = first(live, missing, after);
            if (next == null) {
                break;
            }
            bytes += next.bytes();
            if (bytes > bytesMax && !wanted.isEmpty()) {
                break;
            }
            after = next.id();
            wanted.add(next);
        }
        return wanted;
    }

    /**
     * The first live message among the ids after this one; null if there is none. A settled message is passed over. For a
     * mirror it counts as missing until the settle is committed, because a new leader may undo it.
     */
    public static @Nullable LiveMessage first(LiveMessages live, IdRangeSet missing, MessageId after) {
        MessageId from = after;
        while (true) {
            MessageId candidate = missing.firstAfter(from);
            if (candidate == null) {
                return null;
            }
            LiveMessage held = live.next(new MessageId(candidate.epoch(), candidate.index() - 1));
            if (held == null || missing.contains(held.id())) {
                return held;
            }
            from = held.id();
        }
    }
}
