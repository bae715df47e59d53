package io.leveret.node.cluster.replication.core.copy;

import io.leveret.model.view.MessageOutcome;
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
 * Applies changes from the active cluster to a passive queue, as ordinary events that reach its mirrors. Messages keep
 * their ids. Buffers at most one partially received message. Deterministic; owned by the queue's executor.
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

    /** Returns whether the queue has diverged from what this session has compared and written. */
    boolean isInvalid() {
        return isInvalid;
    }

    /** Invalidates the session if anything else changes the queue, such as a merge or a dropped corrupt message. */
    void onEventApplied(TailEvent event) {
        boolean isPublish =
                event.event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published;
        isInvalid |= !isApplying
                && (isPublish || event.isMessageAdded || !event.removed().isEmpty());
    }

    /** Returns whether all ids are from earlier epochs, so that none can collide with this leader's events. */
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
        put.requeued().forEach(requeued -> queue.restoreRequeues(requeued.ids(), requeued.state()));
        queue.settle(put.removed(), MessageOutcome.RECONCILED);
        isApplying = false;
    }

    /** Adds a fragment. Returns the complete message once its last fragment has arrived, otherwise null. */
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
