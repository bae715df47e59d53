package io.leveret.node.cluster.replication.leader;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.core.LeaderSubscription;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.replication.context.DeletionLog;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.context.UsageSource;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.runtime.Cancellable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a locally led queue when it expires, or when its {@link AutoDelete} or {@link ConditionalDeleter} decides so. A
 * queue only expires once every live node has confirmed that its clients have not used it. Owned by the queue's executor.
 */
public final class QueueDeleter implements AutoDelete.Host {
    private static final Logger LOG = LoggerFactory.getLogger(QueueDeleter.class);

    /** Time after which a proposed expiry is considered failed. Must exceed the metadata store's retry period. */
    private static final long PROPOSAL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final DeletionRequest IF_EMPTY = new DeletionRequest(false, true, Definitions.INTERNAL_AUTHOR);

    private final ReplicaComponents replica;
    private final ReplicaContext context;
    private final QueueLeader queue;
    private final ServingState serving;
    private final long epoch;
    private final AutoDelete autoDelete;
    private final ConditionalDeleter conditionalDeleter;
    private boolean isConsumerLost;
    private boolean isCheckingExpiry;
    private boolean isAutoDeleted;
    /** Timeout for a proposal to delete the expired queue. Non-null while the proposal may still be applied. */
    private @Nullable Cancellable expiryTimer;

    private @Nullable Cancellable orphanTimer;

    /** The end of the log when pending dead letters first postponed the deletion, or null. */
    private @Nullable MessageId postponedAt;

    private long deliveriesWhenPostponed;

    QueueDeleter(ReplicaComponents replica, LeaderDriver driver) {
        this.replica = replica;
        this.context = replica.context();
        this.queue = driver.queue();
        this.serving = driver.serving();
        this.epoch = driver.core().epoch();
        // The metadata marks an epoch as opened before its leader starts only for a newly declared queue.
        boolean isFirstLeader = !serving.has(Reason.UNOPENED);
        this.autoDelete = new AutoDelete(
                replica.executor(), serving, context.settings.autoDeleteGraceNanos(), isFirstLeader, this);
        this.conditionalDeleter =
                new ConditionalDeleter(driver, replica.executor(), context.store::cluster, context.store::propose);
        if (QueueKind.of(replica.name()) == QueueKind.DELAY) {
            scheduleOrphanCheck(false);
        }
    }

    /** See {@link ConditionalDeleter#deleteIf}. */
    public CompletionStage<DeletionRequest.Result> deleteIf(DeletionRequest request) {
        if (!request.ifUnused() || autoDelete.seesAllConsumers()) {
            return conditionalDeleter.deleteIf(request, Long.MAX_VALUE);
        }
        return idleNanos().thenComposeAsync(idle -> conditionalDeleter.deleteIf(request, idle), replica.executor());
    }

    private CompletionStage<Long> idleNanos() {
        return context.origins().usage().idleNanos(replica.incarnation());
    }

    private void scheduleOrphanCheck(boolean wasOrphan) {
        long delayNanos = Math.max(ConditionalDeleter.RETRY_NANOS, context.settings.autoDeleteGraceNanos());
        orphanTimer = replica.executor().schedule(() -> checkOrphan(wasOrphan), delayNanos);
    }

    /** Deletes an empty delay queue that has no exchange twice in a row. A new one is declared before its exchange. */
    private void checkOrphan(boolean wasOrphan) {
        ClusterImage image = context.store.cluster();
        boolean isOrphan = DelayQueue.isOrphan(replica.name(), image.definitions())
                && image.definitions().role(replica.name().vhost()) == VhostReplicationState.Role.ACTIVE
                && image.isEnabled(Feature.ATOMIC_DELETION);
        if (isOrphan && wasOrphan && replica.state().queue().live().count() == 0) {
            deleteIf(IF_EMPTY);
        }
        scheduleOrphanCheck(isOrphan);
    }

    /** Returns whether this leader has proposed to delete the queue, or may be about to. */
    public boolean isDeletionPending() {
        return !serving.allows(Operation.CONSUME) || autoDelete.isDecisionPending();
    }

    /** Closes a consumer whose peer link has closed. Delays auto-deletion, as the consumer may reconnect shortly. */
    public void closeLostConsumer(LeaderSubscription consumer) {
        autoDelete.onConsumerLost();
        isConsumerLost = true;
        consumer.close();
        isConsumerLost = false;
    }

    /** Called before a consumer is closed because its node has lost the majority. Its client may reconnect. */
    public void onConsumerInterrupted() {
        autoDelete.onConsumerLost();
    }

    void onLastConsumerLeft() {
        if (replica.isAutoDelete()) {
            autoDelete.onLastConsumerLeft(isConsumerLost);
        }
    }

    /** Responds to the other cluster's request to set or get whether the queue is in use. */
    QueueCopyResponse handleConsumerStatus(QueueCopyRequest request) {
        if (request instanceof QueueCopyRequest.SetConsumerStatus update) {
            autoDelete.setInUseRemotely(update.isInUse() && replica.isAutoDelete());
        }
        return new QueueCopyResponse.ConsumerStatus(autoDelete.isInUse());
    }

    /** Called when the leader has seen no use of the queue for its expiry period. */
    void onExpired() {
        if (isCheckingExpiry || serving.has(Reason.DELETING) || postponeForDeadLetters()) {
            return;
        }
        isCheckingExpiry = true;
        queryUsage(idleNanos -> {
            isCheckingExpiry = false;
            if (idleNanos != UsageSource.UNKNOWN
                    && queue.confirmExpiry(Math.max(0, idleNanos))
                    && !postponeForDeadLetters()) {
                LOG.info("deleting queue {}: it was unused for longer than its expiry (x-expires)", replica.name());
                context.deletionLog.expect(replica.incarnation(), DeletionLog.Cause.EXPIRED);
                proposeExpiry();
            }
        });
    }

    /** Proposes to delete the expired queue. If that fails, the queue stays in service until it expires again. */
    private void proposeExpiry() {
        context.proposals.expire(replica.incarnation(), epoch);
        serving.set(Reason.DELETING, true);
        expiryTimer = replica.executor().schedule(this::onExpiryTimedOut, PROPOSAL_TIMEOUT_NANOS);
    }

    private void onExpiryTimedOut() {
        expiryTimer = null;
        serving.set(Reason.DELETING, isAutoDeleted);
    }

    /** Called when a client declares the queue, after which a deletion must also wait for newer dead letters. */
    public void onDeclared() {
        postponedAt = null;
        autoDelete.onDeclared();
    }

    /** Ignores messages that arrived after the deletion became due, or a steady stream would keep the queue forever. */
    @Override
    public boolean postponeForDeadLetters() {
        QueueStatistics stats = queue.statistics();
        LiveMessage oldest = replica.state().queue().live().first();
        if (stats.pendingDeadLetters() == 0 || oldest == null) {
            postponedAt = null;
            return false;
        }
        long deliveries = stats.delivered() + stats.gets();
        if (postponedAt == null || deliveries != deliveriesWhenPostponed) {
            postponedAt = replica.state().end();
            deliveriesWhenPostponed = deliveries;
        }
        return oldest.id().compareTo(postponedAt) <= 0;
    }

    @Override
    public boolean hasConsumers() {
        return !queue.statistics().consumers().isEmpty();
    }

    @Override
    public void queryUsage(LongConsumer callback) {
        idleNanos()
                .thenAccept(idle -> replica.executor().execute(() -> {
                    if (!serving.has(Reason.CLOSED)) {
                        callback.accept(idle);
                    }
                }));
    }

    @Override
    public void delete(boolean hasWaited) {
        if (hasWaited) {
            context.deletionLog.expect(replica.incarnation(), DeletionLog.Cause.CONSUMERS_LOST);
        }
        isAutoDeleted = true;
        serving.set(Reason.DELETING, true);
        context.proposals.delete(replica.incarnation(), epoch);
    }

    /** Called when the queue has been deleted, whether or not this leader has proposed that. */
    public void onDeleted(DeletionNotice notice) {
        if (notice.delta().isReload()) {
            // A snapshot does not say why, nor whether a later leader has already accounted for the messages.
            queue.cancelAndClose(Subscriber.CancelReason.QUEUE_DELETED);
            return;
        }
        DefinitionsImage lastImage = notice.lastImage();
        MessageOutcome outcome = MessageOutcome.QUEUE_DELETED;
        if (expiryTimer != null) {
            outcome = MessageOutcome.QUEUE_EXPIRED;
        } else if (isAutoDeleted || lastImage.owner(replica.name()) != null) {
            outcome = MessageOutcome.QUEUE_AUTO_DELETED;
        } else if (!notice.delta().nodes().isEmpty()) {
            outcome = MessageOutcome.QUEUE_LOST;
        }
        queue.onDeleted(outcome, lastImage);
        if (outcome == MessageOutcome.QUEUE_EXPIRED) {
            recordExpiry(lastImage.queue(replica.name()));
        }
    }

    private void recordExpiry(@Nullable QueueDefinition definition) {
        long count = replica.state().queue().live().count();
        if (count > 0 && definition != null && Removal.isRecorded(definition)) {
            context.removals()
                    .onRemoved(
                            Removal.ofDeletion(replica.name(), DroppedMessages.exactly(count)),
                            Removal.Requester.EXPIRY);
        }
    }

    void close() {
        if (orphanTimer != null) {
            orphanTimer.cancel();
        }
        if (expiryTimer != null) {
            expiryTimer.cancel();
        }
        context.deletionLog.cancel(replica.incarnation());
    }
}
