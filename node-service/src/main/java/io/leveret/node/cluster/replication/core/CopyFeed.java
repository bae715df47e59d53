package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RunSet;
import io.leveret.node.broker.queue.LiveMessage;
import io.leveret.node.broker.queue.LiveMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What an active leader remembers of one passive copy: ids only. Nothing waits for the copy, and a message that is settled
 * before the next pull is never sent. Pure; owned by the queue's executor. Bounds: the ids that the copy lacks, {@link
 * #REMOVED_RUNS_MAX} runs, and one large message while it is sent.
 */
final class CopyFeed {
    /** Beyond it the session ends, and a comparison finds the removals. */
    static final int REMOVED_RUNS_MAX = 4 * Comparison.RUNS_MAX;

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
    private final RunSet missing = new RunSet();

    private RunSet removed = new RunSet();

    /** How many live messages the copy has. */
    private long held;

    private @Nullable MessageCopy large;
    private int largeOffset;

    private boolean isBroken;
    long usedAtNanos;

    CopyFeed(LeaderLog log) {
        this.log = log;
        this.state = log.state();
        this.live = state.queue().live();
        this.committedAtStart = log.committed();
    }

    boolean isOver() {
        return isBroken;
    }

    CopyAnswer compare(CopyAnswer.Held there) {
        Comparison compared = Comparison.of(state, there.from(), there.to(), there.live());
        RunSet settled = compared.drop().intersection(compared.known()).minus(log.corrupt());
        RunSet unknown = compared.drop().minus(settled);
        if (!unknown.isEmpty() && log.unmerged().stream().anyMatch(ReplicaSet.Replica::isLive)) {
            return new CopyAnswer.Refused("it lacks messages that a replica may still bring back");
        }
        limit = compared.to().min(committedAtStart);
        missing.addAll(compared.missing().within(MessageId.ZERO, limit));
        held += there.live()
                .within(MessageId.ZERO, limit)
                .minus(compared.drop())
                .size();
        return new CopyAnswer.Compared(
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
                BackfillChoice.next(live, missing, Math.min(MESSAGES_MAX, bytes / MESSAGE_BYTES), bytes);
        budget.addAndGet(
                -wanted.stream().mapToLong(each -> each.bytes() + MESSAGE_BYTES).sum());
        return wanted;
    }

    /** Ends a pull. @param read those of the chosen messages that could be read, in their order */
    CopyAnswer.Batch batch(List<MessageCopy> read, QueueMode stillIn) {
        List<CopyPart> parts = new ArrayList<>();
        RunSet sent = new RunSet();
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

        LiveMessage next = BackfillChoice.first(live, missing, MessageId.ZERO);
        MessageId sentTo = next == null
                ? limit
                : new MessageId(next.id().epoch(), next.id().index() - 1);
        RunSet known = missing.within(MessageId.ZERO, sentTo).intersection(state.known());
        known.addAll(sent);
        missing.removeRange(MessageId.ZERO, sentTo);
        RunSet gone = removed;
        removed = new RunSet();
        return new CopyAnswer.Batch(
                parts, known, gone, sentTo, limit, new CopyAnswer.Counts(live.count(), live.count() - held, stillIn));
    }

    private void send(MessageCopy copy, int offset, List<CopyPart> parts, RunSet sent) {
        CopyPart part = CopyPart.of(copy, offset);
        parts.add(part);
        large = part.isLast() ? null : copy;
        largeOffset = part.end();
        if (part.isLast()) {
            sent.add(copy.id());
        }
    }
}
