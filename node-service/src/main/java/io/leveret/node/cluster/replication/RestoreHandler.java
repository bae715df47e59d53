package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.cluster.replication.RestorePage.Progress;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.RestorePublishIds;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Writes restored messages into a locally led queue. A backup may exceed the length limits, which ignore unacked
 * messages, so the limits are suspended until the next publish or until they change. Owned by the queue's executor.
 * Bound: one entry per page that is not on disk yet.
 */
final class RestoreHandler {
    private record PendingPage(MessageId lastEvent, Progress progress, CompletableFuture<Progress> future) {}

    private final LeaderCore core;
    private final QueueLeader queue;
    private final ArrayDeque<PendingPage> pending = new ArrayDeque<>(0);
    private QueueSettings settings;
    private boolean limitsSuspended;

    RestoreHandler(LeaderCore core, QueueLeader queue, QueueSettings settings) {
        this.core = core;
        this.queue = queue;
        this.settings = settings;
    }

    /** Must be called before the queue starts. Keeps the limits suspended if an earlier leader suspended them. */
    void start() {
        setLimitsSuspended(RestorePublishIds.endsWithRestore(core.state()));
    }

    void configure(QueueSettings updated) {
        limitsSuspended &=
                updated.maxLength() == settings.maxLength() && updated.maxLengthBytes() == settings.maxLengthBytes();
        settings = updated;
        queue.configure(limitsSuspended ? updated.withoutLengthLimits() : updated);
    }

    /** Reinstates the length limits. */
    void beforePublish() {
        setLimitsSuspended(false);
    }

    private void setLimitsSuspended(boolean suspended) {
        if (limitsSuspended != suspended) {
            limitsSuspended = suspended;
            configure(settings);
        }
    }

    void put(RestorePage page, CompletableFuture<Progress> future) {
        if (core.isRefusingPublishes()) {
            future.completeExceptionally(
                    new QueueUnavailableException("its leader is moving, or has no majority of the cluster"));
            return;
        }
        long restoredCount = RestorePublishIds.restoredCount(core.state(), page.restoreId());
        long index = restoredCount + 1 - page.firstNumber();
        for (; index >= 0 && index < page.messages().size(); index++) {
            setLimitsSuspended(true);
            queue.restore(page.messages().get((int) index), RestorePublishIds.of(page.restoreId(), ++restoredCount));
        }
        QueueCounts counts = queue.counts(); // this also keeps x-expires from deleting the queue
        Progress progress = new Progress(restoredCount, counts.ready() + counts.unacked());
        pending.add(new PendingPage(core.state().end(), progress, future));
    }

    /** Completes the pages that are on disk on all needed replicas. */
    void endOfBatch() {
        while (!pending.isEmpty() && pending.element().lastEvent.compareTo(core.durable()) <= 0) {
            PendingPage page = pending.remove();
            page.future.complete(page.progress);
        }
    }

    /** Fails the pending pages when the leadership ends. */
    void close() {
        pending.forEach(page -> page.future.completeExceptionally(leaderChanged()));
        pending.clear();
    }

    static QueueUnavailableException leaderChanged() {
        return new QueueUnavailableException("its leader has changed");
    }
}
