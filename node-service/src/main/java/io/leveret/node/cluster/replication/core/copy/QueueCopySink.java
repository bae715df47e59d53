package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.cluster.replication.core.LeaderLog;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.TailEvent;
import org.jspecify.annotations.Nullable;

/**
 * Changes a passive queue as one session of the replication link says. Messages keep the ids that they have in the active
 * cluster. The changes are ordinary events, so the mirrors of the passive queue get them as any others. Pure; owned by the
 * queue's executor. Bound: one large message while it arrives.
 */
final class QueueCopySink {
    final long session;
    long usedAtNanos;

    private final LeaderLog log;
    private final QueueLeader queue;
    private final ReplicaState state;
    private @Nullable MessageFragment lastPart;
    private byte[] body = new byte[0];
    private boolean isApplying;
    private boolean isBroken;

    QueueCopySink(long session, LeaderLog log, QueueLeader queue) {
        this.session = session;
        this.log = log;
        this.queue = queue;
        this.state = log.state();
    }

    /** Whether the queue differs from what the session has compared and put. */
    boolean isOver() {
        return isBroken;
    }

    /** The leader has applied an event. A merge or a damaged message changes the queue behind the session's back. */
    void applied(TailEvent event) {
        boolean isPublish =
                event.event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published;
        isBroken |= !isApplying && (isPublish || event.isMergedIn || !event.removed.isEmpty());
    }

    /** Whether all ids lie below the epoch of this leader, so that they name none of its events. */
    boolean fits(QueueCopyRequest.Put put) {
        return (put.known().isEmpty() || put.known().last().epoch() < log.epoch())
                && put.parts().stream().allMatch(each -> each.copy().id().epoch() < log.epoch());
    }

    void put(QueueCopyRequest.Put put) {
        isApplying = true;
        for (MessageFragment each : put.parts()) {
            MessageCopy whole = isBroken ? null : whole(each);
            if (whole != null && !state.queue().live().contains(whole.id())) {
                log.put(new ReplicaRecord.Merged(log.nextId(), whole, true));
                queue.copied(whole.id());
            }
        }
        IdRangeSet fresh = put.known().minus(state.known());
        if (!isBroken && !fresh.isEmpty()) {
            log.put(new ReplicaRecord.SettledElsewhere(log.nextId(), fresh));
        }
        queue.settle(put.removed());
        isApplying = false;
    }

    /** The message, once its last part is here. */
    private @Nullable MessageCopy whole(MessageFragment part) {
        if (part.offset() == 0 && part.isLast()) {
            return part.copy();
        }
        MessageFragment before = lastPart;
        if (part.offset() == 0) {
            body = new byte[part.bodyBytes()];
        } else if (before == null
                || !before.copy().id().equals(part.copy().id())
                || before.end() != part.offset()
                || body.length != part.bodyBytes()) {
            isBroken = true;
            return null;
        }
        System.arraycopy(part.copy().message().body(), 0, body, part.offset(), part.end() - part.offset());
        lastPart = part.isLast() ? null : part;
        if (!part.isLast()) {
            return null;
        }
        MessageCopy whole = part.copy().withBody(body);
        body = new byte[0];
        return whole;
    }
}
