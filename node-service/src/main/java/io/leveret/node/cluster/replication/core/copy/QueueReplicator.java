package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.ReplicaDiff;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a replication link for one queue, and how far its copy is.
 *
 * <pre>
 * Survey ─► Compare ─► Put, for each range of ids;  then Pull ─► Put in each round;  any failure ─► from the start
 * </pre>
 *
 * Times are those at which a round began, by the passive side's clock. Pure; one thread. Bound: the ids of the removals that
 * wait.
 */
final class QueueReplicator {
    private static final int REMOVALS_MAX = 8;

    /**
     * Removals that wait until the other queues have caught up.
     *
     * @param heardAt the round that brought them
     * @param covers all removals until this time are among these or the earlier ones; 0 during a comparison
     */
    private record DeferredRemoval(IdRangeSet ids, long heardAt, long covers) {}

    /** All that was committed at this time ends at this id. */
    private record SyncPoint(MessageId id, long millis) {}

    final String name;

    /** The last round in which this queue took from the budget. */
    long servedAt;

    private final LongSupplier sessions;
    private final ArrayDeque<DeferredRemoval> removals = new ArrayDeque<>(0);
    private long session;

    /** Null when all ranges are compared. */
    private @Nullable MessageId compareFrom = MessageId.ZERO;

    private QueueCopyResponse.@Nullable LiveIds held;

    /** Sent along with the next change, so that a queue whose consumers keep up costs no writes. */
    private IdRangeSet known = new IdRangeSet();

    private QueueCopyResponse.@Nullable Batch batch;
    private QueueCopyResponse.@Nullable QueueStatus counts;
    private boolean isInLargeMessage;
    private @Nullable SyncPoint goal;
    private long addedUntil;
    private MessageId completeTo;
    private long removedUntil;
    private long removing;
    private @Nullable String fault;
    private long failingSince;

    /** @param until the copy is known to be complete until then; 0: not at all */
    QueueReplicator(String name, long until, MessageId completeTo, LongSupplier sessions) {
        this.completeTo = completeTo;
        this.name = name;
        this.sessions = sessions;
        this.session = sessions.getAsLong();
        this.addedUntil = until;
        this.removedUntil = until;
    }

    boolean isComparing() {
        return compareFrom != null;
    }

    boolean isInLargeMessage() {
        return isInLargeMessage;
    }

    /** Null unless a comparison needs the next range. */
    @Nullable
    QueueCopyRequest survey() {
        return compareFrom == null || held != null ? null : new QueueCopyRequest.Survey(session, compareFrom);
    }

    void surveyed(QueueCopyResponse answer, long now) {
        if (answer instanceof QueueCopyResponse.LiveIds range && range.mode() == QueueMode.PASSIVE) {
            held = range;
        } else {
            fail(answer, "here", now);
        }
    }

    /** The call for the active leader; null if the survey has failed. */
    @Nullable
    QueueCopyRequest question() {
        if (compareFrom == null) {
            return new QueueCopyRequest.Pull(session);
        }
        return held == null ? null : new QueueCopyRequest.Compare(session, held);
    }

    /** @return the put; the caller must first set the unknown messages aside if they are needed */
    QueueCopyRequest.Put compared(QueueCopyResponse.Compared compared, long now) {
        QueueCopyResponse.LiveIds range = Objects.requireNonNull(held);
        compareFrom = range.isLast() && compared.to().equals(range.to())
                ? null
                : compared.to().next();
        held = null;
        servedAt = now;
        known.addAll(compared.known());
        postpone(compared.settled(), !compared.settled().isEmpty(), now, 0);
        return put(List.of(), compared.unknown());
    }

    QueueCopyRequest.Put pulled(QueueCopyResponse.Batch next, long now) {
        batch = next;
        servedAt = next.parts().isEmpty() ? servedAt : now;
        isInLargeMessage = next.parts().stream().anyMatch(each -> !each.isLast());
        known.addAll(next.known());
        // A message that left before it was sent may be in another queue, too.
        postpone(
                next.removed(),
                !next.removed().isEmpty() || next.known().size() > next.parts().size(),
                now,
                now);
        return put(next.parts(), new IdRangeSet());
    }

    private QueueCopyRequest.Put put(List<MessageFragment> parts, IdRangeSet removed) {
        IdRangeSet told = new IdRangeSet();
        if (!parts.isEmpty() || !removed.isEmpty() || known.runCount() > ReplicaDiff.RUNS_MAX) {
            told = known;
            known = new IdRangeSet();
        }
        return new QueueCopyRequest.Put(session, parts, told, removed);
    }

    private void postpone(IdRangeSet ids, boolean hasAnyLeft, long now, long covers) {
        DeferredRemoval last = removals.peekLast();
        if (last != null && (!hasAnyLeft || removals.size() == REMOVALS_MAX)) {
            removals.removeLast().ids.addAll(ids);
            removals.add(new DeferredRemoval(last.ids, hasAnyLeft ? now : last.heardAt, covers));
        } else if (hasAnyLeft) {
            removals.add(new DeferredRemoval(ids.copy(), now, covers));
        } else {
            removing = covers;
        }
    }

    /** Whether a removal waits that was heard of at this time or later. */
    boolean hasRemovalsSince(long millis) {
        return removals.stream().anyMatch(each -> each.heardAt >= millis);
    }

    /** The put with the removals that were heard of before this time; null if there are none. */
    QueueCopyRequest.@Nullable Put removalsBefore(long millis) {
        IdRangeSet ids = new IdRangeSet();
        while (!removals.isEmpty() && removals.element().heardAt < millis) {
            DeferredRemoval next = removals.remove();
            ids.addAll(next.ids);
            removing = next.covers;
        }
        if (ids.isEmpty()) {
            removedUntil = Math.max(removedUntil, removing);
            return null;
        }
        return put(List.of(), ids);
    }

    /** The answer to the last put. @return how many messages it has added */
    long stored(QueueCopyResponse answer, long now) {
        QueueCopyResponse.Batch done = batch;
        batch = null;
        if (!(answer instanceof QueueCopyResponse.Stored)) {
            fail(answer, "here", now);
            return 0;
        }
        fault = null;
        removedUntil = Math.max(removedUntil, removing);
        if (done == null) {
            return 0;
        }
        counts = done.counts();
        if (done.sentTo().equals(done.committed())) {
            reach(new SyncPoint(done.committed(), now));
            goal = null;
        } else if (goal == null || done.sentTo().compareTo(goal.id) >= 0) {
            if (goal != null) {
                reach(goal);
            }
            goal = new SyncPoint(done.committed(), now);
        }
        if (done.sentTo().compareTo(completeTo) < 0) {
            // This side has lost messages, or the active one has merged old ones back.
            reach(new SyncPoint(MessageId.ZERO, 0));
        }
        return done.parts().stream().filter(MessageFragment::isLast).count();
    }

    private void reach(SyncPoint reached) {
        addedUntil = reached.millis;
        completeTo = reached.id;
    }

    /** The active leader has refused. The first range is kept, because a survey visits every message. */
    void refused(QueueCopyResponse answer, long now) {
        if (answer instanceof QueueCopyResponse.Refused && MessageId.ZERO.equals(compareFrom)) {
            note(answer, "in the active cluster", now);
        } else {
            fail(answer, "in the active cluster", now);
        }
    }

    /** Begins new sessions. */
    void fail(QueueCopyResponse answer, String where, long now) {
        note(answer, where, now);
        session = sessions.getAsLong();
        compareFrom = MessageId.ZERO;
        held = null;
        counts = null;
        goal = null;
        isInLargeMessage = false;
        known = new IdRangeSet();
        removals.clear();
        removing = 0;
    }

    private void note(QueueCopyResponse answer, String where, long now) {
        servedAt = now;
        if (answer instanceof QueueCopyResponse.Refused refused) {
            failingSince = fault == null ? now : failingSince;
            fault = where + " " + refused.reason();
        }
    }

    /** Whether it has failed in every round since this time. */
    boolean isFailingSince(long millis) {
        return fault != null && failingSince <= millis;
    }

    long addedUntil() {
        return addedUntil;
    }

    /** Whether the copy is exact, and the active queue is at rest in this mode or a stricter one. */
    boolean isStill(QueueMode mode) {
        return counts != null
                && counts.waiting() == 0
                && removals.stream().allMatch(each -> each.ids.isEmpty())
                && counts.stillIn().compareTo(mode) >= 0;
    }

    /** Whether the next round has work that need not wait for new events. */
    boolean isBehind() {
        return fault == null && (counts == null || goal != null);
    }

    CopyProgress progress() {
        return new CopyProgress(name, Math.min(addedUntil, removedUntil), completeTo, counts, fault);
    }
}
