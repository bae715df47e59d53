package io.leveret.node.broker.queue;

import io.leveret.model.QueueName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A channel's interface to a queue, regardless of which node leads it. The handle retains publishes until they are
 * confirmed or refused, and resends them in order to each new leader: see docs/internals/replication.md,
 * "Failover as a client sees it". Stages may complete on any thread. They fail with {@link QueueUnavailableException}
 * when the queue has no leader.
 */
public interface QueueHandle {
    QueueName name();

    /** Distinguishes the queue from earlier ones with its name, whose messages may have had the same ids. */
    default long incarnation() {
        return 0;
    }

    /** Whether the queue was deleted. A redeclared queue has a new handle. May be called from any thread. */
    boolean isDeleted();

    /** Whether the queue has a leader, according to this node's metadata. Thread-safe. */
    default boolean hasLeader() {
        return true;
    }

    /** Whether publishes are likely to be delayed, because the leader is missing or unresponsive. Thread-safe. */
    default boolean isStalled() {
        return false;
    }

    /** Publishes a message, on the publisher's executor. The result is reported once, possibly during this call. */
    void publish(Publisher publisher, long number, Message message);

    /**
     * Publishes a message that may have been delivered before, and marks it as redelivered. Also used for a dead letter
     * that is retried after a refusal, and for a message that another broker redelivered to a bridge.
     */
    void publishRedelivered(Publisher publisher, long number, Message message);

    /**
     * Acks the messages of a transaction by id, regardless of the current leader. Exactly one result follows, as for a
     * publish. It is positive once this ack and everything the channel sent to the queue earlier are on disk, and
     * negative if the leader cannot guarantee that the messages are removed. Called on the publisher's executor.
     *
     * @param number a sequence number of the channel, as for a publish
     * @param ids may be empty, in which case the result covers only what the channel sent earlier
     */
    void settle(Publisher publisher, long number, IdRangeSet ids);

    /**
     * Called when the publisher closes. Its pending publishes still complete, and hold memory until then. They are
     * dropped if they will be {@link Publisher#isResentByOthers() resent by another publisher}.
     */
    void onPublisherClosed(Publisher publisher);

    /**
     * Reports that the given dead-lettered messages, and all with ids below {@code floor}, have permanently left their
     * source queue and will not be resent. Called on the publisher's executor. The report may be lost.
     */
    void onDeadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters);

    /**
     * Opens a subscription. Deliveries may arrive before the stage completes. Fails with
     * {@link SubscriptionRefusedException} if another consumer is exclusive, or this one is exclusive and others exist.
     */
    CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options);

    /**
     * Fetches one message for a basic.get subscription, and delivers it before the stage completes. The result is the
     * number of ready messages remaining, or -1 if the queue was empty.
     */
    CompletionStage<Long> get(Subscription subscription);

    CompletionStage<QueueCounts> counts();

    /**
     * Returns whether consumers are waiting. Does not reset the queue's expiry. If this node is the leader, the
     * callback runs once on the queue's executor when the last consumer with a non-negative priority has left.
     */
    CompletionStage<QueueDemand> demand(@Nullable Runnable onConsumersGone);

    /**
     * Returns the queue's position, after the deliveries that its leader has sent to this node so far. Requires the
     * feature flag {@code mqtt_sessions}.
     *
     * @param after see {@link QueuePosition#next}
     */
    default CompletionStage<QueuePosition> position(MessageId after) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /**
     * Returns those of the messages that are in the queue, whether ready or not. The response follows the leader's
     * earlier deliveries. Needs the feature flag {@code mqtt_sessions}.
     */
    default CompletionStage<IdRangeSet> findPresent(IdRangeSet ids) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /** Removes the ready and retrying messages, and returns their number. */
    CompletionStage<Long> purge();

    /**
     * Has the leader check the conditions and delete the queue in one step. Returns null if that is not supported, as
     * during an upgrade. This node's definitions may still have the queue when the stage completes.
     */
    default @Nullable CompletionStage<DeletionRequest.Result> deleteIf(DeletionRequest request) {
        return null;
    }

    /**
     * Waits while the number of pending dead letters falls, and returns the last number that a leader has reported, or
     * 0 if none has responded. Never fails.
     */
    default CompletionStage<Long> drainDeadLetters() {
        return CompletableFuture.completedFuture(0L);
    }

    /** Returns the statistics for listings, or null if the leader does not respond. */
    CompletionStage<@Nullable QueueStatistics> statistics();
}
