package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueFullException;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.RestorePublishIds;
import io.leveret.node.cluster.replication.leader.RestorePage.Progress;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Writes messages from a backup into a locally led queue. A backup includes unacked messages, so it may exceed the
 * queue's length limits. The limits are therefore suspended until the next publish, or until they are changed. Holds
 * one entry per page that is not on disk yet. Owned by the queue's executor.
 */
public final class RestoreHandler {
    private record PendingPage(MessageId lastEvent, Progress progress, CompletableFuture<Progress> future) {}

    private final ReplicaComponents replica;
    private final LeaderDriver driver;
    private final LeaderCore core;
    private final QueueLeader queue;
    private final ArrayDeque<PendingPage> pending = new ArrayDeque<>(0);
    private QueueSettings settings;
    private boolean limitsSuspended;

    RestoreHandler(ReplicaComponents replica, LeaderDriver driver, QueueSettings settings) {
        this.replica = replica;
        this.driver = driver;
        this.core = driver.core();
        this.queue = driver.queue();
        this.settings = settings;
    }

    /** Suspends the length limits if an earlier leader had suspended them. Call before the queue starts. */
    void start() {
        setLimitsSuspended(RestorePublishIds.endsWithRestore(core.state()));
    }

    void configure(QueueSettings updated) {
        limitsSuspended &=
                updated.maxLength() == settings.maxLength() && updated.maxLengthBytes() == settings.maxLengthBytes();
        settings = updated;
        queue.configure(limitsSuspended ? updated.withoutLengthLimits() : updated);
    }

    /** Reinstates the queue's length limits, which are suspended during a restore, unless the publish is shed. */
    void beforePublish() {
        if (driver.serving().allows(Operation.ACCEPT)) {
            setLimitsSuspended(false);
        }
    }

    private void setLimitsSuspended(boolean suspended) {
        if (limitsSuspended != suspended) {
            limitsSuspended = suspended;
            configure(settings);
        }
    }

    public void put(RestorePage page, CompletableFuture<Progress> future) {
        if (driver.serving().allows(Operation.RESTORE) && driver.store().isServing()) {
            append(page, future);
            replica.endOfBatchTask().schedule();
        } else {
            future.completeExceptionally(new QueueUnavailableException(describeRefusal(driver.serving())));
        }
    }

    private void append(RestorePage page, CompletableFuture<Progress> future) {
        long restoredCount = RestorePublishIds.restoredCount(core.state(), page.restoreId());
        long index = restoredCount + 1 - page.firstNumber();
        for (; index >= 0 && index < page.messages().size(); index++) {
            SavedMessage saved = page.messages().get((int) index);
            Message message = saved.message();
            if (!driver.store().checkCapacity(message.routingKey(), message.body().length)) {
                future.completeExceptionally(
                        new QueueFullException(
                                "the retained store is full. Give the nodes a larger heap or delete retained messages, and repeat the restore"));
                return;
            }
            setLimitsSuspended(true);
            queue.restore(saved, RestorePublishIds.of(page.restoreId(), ++restoredCount));
        }
        QueueCounts counts = queue.counts(); // this also keeps x-expires from deleting the queue
        Progress progress = new Progress(restoredCount, counts.messages());
        pending.add(new PendingPage(core.state().end(), progress, future));
    }

    private String describeRefusal(ServingState serving) {
        if (serving.has(Reason.FENCED) || serving.has(Reason.DELETING)) {
            return "the queue is being deleted";
        }
        return serving.has(Reason.PASSIVE) || serving.has(Reason.SWITCHOVER)
                ? VhostReplicationState.passiveMessage(replica.name().vhost())
                : "its leader is moving, or has no majority of the cluster";
    }

    /** Completes the futures of the restored pages that are now on disk on all in-sync replicas. */
    void endOfBatch() {
        while (!pending.isEmpty() && core.tryAcknowledge(pending.element().lastEvent)) {
            PendingPage page = pending.remove();
            page.future.complete(page.progress);
        }
    }

    /** Fails the pending pages when the leadership ends. */
    void close() {
        pending.forEach(page -> page.future.completeExceptionally(QueueUnavailableException.leaderChanged()));
        pending.clear();
    }
}
