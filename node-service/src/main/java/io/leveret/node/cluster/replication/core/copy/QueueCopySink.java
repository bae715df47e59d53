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
    long lastUsedNanos;

    private final LeaderLog log;
    private final QueueLeader queue;
    private final ReplicaState state;
    private @Nullable MessageFragment lastFragment;
    private byte[] body = new byte[0];
    private boolean isApplying;
    private boolean isInvalid;

    QueueCopySink(long session, LeaderLog log, QueueLeader queue) {
        this.session = session;
        this.log = log;
        this.queue = queue;
        this.state = log.state();
    }

    /** Whether the queue differs from what the session has compared and put. */
    boolean isInvalid() {
        return isInvalid;
    }

    /** The leader has applied an event. A merge or a damaged message changes the queue behind the session's back. */
    void onEventApplied(TailEvent event) {
        boolean isPublish =
                event.event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published;
        isInvalid |= !isApplying && (isPublish || event.isMessageAdded || !event.removed.isEmpty());
    }

    /** Whether all ids lie below the epoch of this leader, so that they name none of its events. */
    boolean hasOnlyEarlierEpochs(QueueCopyRequest.Put put) {
        return (put.known().isEmpty() || put.known().last().epoch() < log.epoch())
                && put.fragments().stream()
                        .allMatch(fragment -> fragment.copy().id().epoch() < log.epoch());
    }

    void apply(QueueCopyRequest.Put put) {
        isApplying = true;
        for (MessageFragment fragment : put.fragments()) {
            MessageCopy message = isInvalid ? null : reassemble(fragment);
            if (message != null && !state.queue().live().contains(message.id())) {
                log.appendEvent(new ReplicaRecord.Merged(log.nextId(), message, true));
                queue.onCopied(message.id());
            }
        }
        IdRangeSet newIds = put.known().minus(state.knownIds());
        if (!isInvalid && !newIds.isEmpty()) {
            log.appendEvent(new ReplicaRecord.SettledElsewhere(log.nextId(), newIds));
        }
        queue.settle(put.removed());
        isApplying = false;
    }

    /** The message, once its last part is here. */
    private @Nullable MessageCopy reassemble(MessageFragment fragment) {
        if (fragment.offset() == 0 && fragment.isLast()) {
            return fragment.copy();
        }
        MessageFragment previous = lastFragment;
        if (fragment.offset() == 0) {
            body = new byte[fragment.bodyBytes()];
        } else if (previous == null
                || !previous.copy().id().equals(fragment.copy().id())
                || previous.endOffset() != fragment.offset()
                || body.length != fragment.bodyBytes()) {
            isInvalid = true;
            return null;
        }
        System.arraycopy(
                fragment.copy().message().body(), 0, body, fragment.offset(), fragment.endOffset() - fragment.offset());
        lastFragment = fragment.isLast() ? null : fragment;
        if (!fragment.isLast()) {
            return null;
        }
        MessageCopy message = fragment.copy().withBody(body);
        body = new byte[0];
        return message;
    }
}
