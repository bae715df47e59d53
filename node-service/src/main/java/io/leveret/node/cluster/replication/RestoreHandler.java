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
 * Puts saved messages into a queue that this node leads. They may be more than its length limits allow, because unacked
 * messages do not count for those. So the limits are suspended until the next publish, or until they are changed.
 *
 * <p>Owned by the queue's executor. Bound: one entry for each page that is not on disk yet.
 */
final class RestoreHandler {
    private record PendingPage(MessageId point, Progress progress, CompletableFuture<Progress> answer) {}

    private final LeaderCore core;
    private final QueueLeader queue;
    private final ArrayDeque<PendingPage> waiting = new ArrayDeque<>(0);
    private QueueSettings settings;
    private boolean areLimitsSuspended;

    RestoreHandler(LeaderCore core, QueueLeader queue, QueueSettings settings) {
        this.core = core;
        this.queue = queue;
        this.settings = settings;
    }

    /** Before the queue starts. An earlier leader may have suspended the limits. */
    void start() {
        suspendLimits(RestorePublishIds.isLast(core.state()));
    }

    /** Passes new settings on to the queue. */
    void configure(QueueSettings next) {
        areLimitsSuspended &=
                next.lengthMax() == settings.lengthMax() && next.lengthBytesMax() == settings.lengthBytesMax();
        settings = next;
        queue.configure(areLimitsSuspended ? next.withoutLengthLimits() : next);
    }

    /** Before a publish. */
    void publishing() {
        suspendLimits(false);
    }

    private void suspendLimits(boolean areSuspended) {
        if (areLimitsSuspended != areSuspended) {
            areLimitsSuspended = areSuspended;
            configure(settings);
        }
    }

    void put(RestorePage page, CompletableFuture<Progress> answer) {
        if (core.isRefusing()) {
            answer.completeExceptionally(
                    new QueueUnavailableException("its leader is moving, or has no majority of the cluster"));
            return;
        }
        long restored = RestorePublishIds.count(core.state(), page.restore());
        long next = restored + 1 - page.first();
        for (; next >= 0 && next < page.messages().size(); next++) {
            suspendLimits(true);
            queue.restore(page.messages().get((int) next), RestorePublishIds.of(page.restore(), ++restored));
        }
        QueueCounts counts = queue.counts(); // this also keeps x-expires from deleting the queue
        Progress progress = new Progress(restored, counts.ready() + counts.unacked());
        waiting.add(new PendingPage(core.state().end(), progress, answer));
    }

    /** Answers the pages that are on all needed disks. */
    void endOfBatch() {
        while (!waiting.isEmpty() && waiting.element().point.compareTo(core.durable()) <= 0) {
            PendingPage done = waiting.remove();
            done.answer.complete(done.progress);
        }
    }

    /** The leadership is over. */
    void end() {
        waiting.forEach(each -> each.answer.completeExceptionally(leaderChanged()));
        waiting.clear();
    }

    static QueueUnavailableException leaderChanged() {
        return new QueueUnavailableException("its leader has changed");
    }
}
