package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.replication.core.BackfillSelector;
import io.leveret.node.cluster.replication.core.LeaderLog;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaDiff;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.TailEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What an active leader remembers of one passive copy: ids only. Nothing waits for the copy, and a message that is settled
 * before the next pull is never sent. Pure; owned by the queue's executor. Bounds: the ids that the copy lacks, {@link
 * #REMOVED_RUNS_MAX} runs, and one large message while it is sent.
 */
public final class QueueCopySource {
    /** Beyond it the session ends, and a comparison finds the removals. */
    static final int REMOVED_RUNS_MAX = 4 * ReplicaDiff.RUNS_MAX;

    private static final int MESSAGES_MAX = 4096;

    /** What a message counts for beside {@link LiveMessage#bytes}, which leaves short properties out. */
    private static final int MESSAGE_BYTES = 256;

    private final LeaderLog log;
    private final ReplicaState state;
    private final LiveMessages live;

    /** Only committed messages are sent: any other may come again under another id. */
    private final MessageId committedAtStart;

    /** Each live message up to here was sent, or is {@link #missing}. */
    private MessageId limit = MessageId.ZERO;

    /** It may also name ids that are no live messages. */
    private final IdRangeSet missing = new IdRangeSet();

    private IdRangeSet removed = new IdRangeSet();

    /** How many live messages the copy has. */
    private long held;

    private @Nullable MessageCopy large;
    private int largeOffset;

    private boolean isBroken;
    long usedAtNanos;

    public QueueCopySource(LeaderLog log) {
        this.log = log;
        this.state = log.state();
        this.live = state.queue().live();
        this.committedAtStart = log.committed();
    }

    boolean isOver() {
        return isBroken;
    }

    public QueueCopyResponse compare(QueueCopyResponse.LiveIds there) {
        ReplicaDiff compared = ReplicaDiff.of(state, there.from(), there.to(), there.live());
        IdRangeSet settled = compared.drop().intersection(compared.known()).minus(log.corrupt());
        IdRangeSet unknown = compared.drop().minus(settled);
        if (!unknown.isEmpty() && log.unmerged().stream().anyMatch(ReplicaSet.Replica::isLive)) {
            return new QueueCopyResponse.Refused("it lacks messages that a replica may still bring back");
        }
        limit = compared.to().min(committedAtStart);
        missing.addAll(compared.missing().within(MessageId.ZERO, limit));
        held += there.live()
                .within(MessageId.ZERO, limit)
                .minus(compared.drop())
                .size();
        return new QueueCopyResponse.Compared(
                compared.to(),
                settled,
                unknown,
                compared.known().within(MessageId.ZERO, limit).minus(compared.missing()));
    }

    /** The leader has applied an event. */
    void applied(TailEvent event) {
        if (event.event instanceof ReplicaRecord.Merged merged
                && merged.copy().id().compareTo(limit) <= 0) {
            missing.add(merged.copy().id());
        }
        for (LiveMessage each : event.removed) {
            if (log.corrupt().contains(each.id())
                    || (large != null && large.id().equals(each.id()))) {
                isBroken = true;
            } else if (!isBroken && each.id().compareTo(limit) <= 0 && !missing.contains(each.id())) {
                removed.add(each.id());
                held--;
                isBroken = removed.runCount() > REMOVED_RUNS_MAX;
            }
        }
    }

    /** Begins a pull. @param budget the bytes that all queues of the node may still send @return the messages to read */
    List<LiveMessage> choose(AtomicLong budget) {
        missing.addRange(limit.next(), log.committed());
        limit = log.committed();
        if (large != null) {
            return List.of();
        }
        long bytes = budget.get();
        List<LiveMessage> wanted =
                BackfillSelector.next(live, missing, Math.min(MESSAGES_MAX, bytes / MESSAGE_BYTES), bytes);
        budget.addAndGet(
                -wanted.stream().mapToLong(each -> each.bytes() + MESSAGE_BYTES).sum());
        return wanted;
    }

    /** Ends a pull. @param read those of the chosen messages that could be read, in their order */
    QueueCopyResponse.Batch batch(List<MessageCopy> read, QueueMode stillIn) {
        List<MessageFragment> parts = new ArrayList<>();
        IdRangeSet sent = new IdRangeSet();
        if (large != null) {
            send(large, largeOffset, parts, sent);
        }
        for (MessageCopy each : read) {
            if (large == null && live.contains(each.id())) {
                send(each, 0, parts, sent);
            }
        }
        missing.removeAll(sent);
        held += sent.size();

        LiveMessage next = BackfillSelector.first(live, missing, MessageId.ZERO);
        MessageId sentTo = next == null
                ? limit
                : new MessageId(next.id().epoch(), next.id().index() - 1);
        IdRangeSet known = missing.within(MessageId.ZERO, sentTo).intersection(state.known());
        known.addAll(sent);
        missing.removeRange(MessageId.ZERO, sentTo);
        IdRangeSet gone = removed;
        removed = new IdRangeSet();
        return new QueueCopyResponse.Batch(
                parts,
                known,
                gone,
                sentTo,
                limit,
                new QueueCopyResponse.QueueStatus(live.count(), live.count() - held, stillIn));
    }

    private void send(MessageCopy copy, int offset, List<MessageFragment> parts, IdRangeSet sent) {
        MessageFragment part = MessageFragment.of(copy, offset);
        parts.add(part);
        large = part.isLast() ? null : copy;
        largeOffset = part.end();
        if (part.isLast()) {
            sent.add(copy.id());
        }
    }
}
