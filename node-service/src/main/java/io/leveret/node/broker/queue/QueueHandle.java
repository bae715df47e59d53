package io.leveret.node.broker.queue;

import io.leveret.model.QueueName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A queue as a channel sees it, whichever node leads it. The handle keeps publishes until they are answered and sends
 * them to each new leader in their order: see docs/internals/replication.md, "Failover as a client sees it". Stages
 * complete on any thread. They fail with {@link QueueUnavailableException} when the queue has no leader.
 */
public interface QueueHandle {
    QueueName name();

    /** Whether the queue was deleted. One that is declared again has another handle. Any thread. */
    boolean isDeleted();

    /** Whether a publish would probably wait long: the queue has no leader, or its leader has stopped responding. Thread-safe. */
    default boolean isStalled() {
        return false;
    }

    /** Called on the publisher's executor. One answer follows, now or later. */
    void publish(Publisher publisher, long number, Message message);

    /**
     * Publishes a message that the queue may have delivered already. It is marked as redelivered. So is a dead letter after
     * a refusal, and what another broker has delivered to a bridge for the second time.
     */
    void publishRedelivered(Publisher publisher, long number, Message message);

    /**
     * Acks messages of a transaction by their ids, whichever node leads now. One answer follows, as to a publish. It is
     * positive once this ack, and everything that the channel sent to the queue before, is on disk. It is negative if
     * the leader cannot promise that the messages are gone. Called on the publisher's executor.
     *
     * @param number of the channel, as a publish has one
     * @param ids may be empty: then the answer covers only what the channel sent before
     */
    void settle(Publisher publisher, long number, IdRangeSet ids);

    /**
     * The channel closed. Its publishes are still answered and take memory until then. They are dropped if the publisher
     * {@link Publisher#isResentByOthers() is continued by others}.
     */
    void onPublisherClosed(Publisher publisher);

    /**
     * Dead letters of this publisher have left their source for good: no copy of them comes again. Called on the
     * publisher's executor; may be lost.
     *
     * @param floor all older dead letters have left, too
     */
    void onDeadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters);

    /**
     * Opens a subscription; deliveries may come before the stage completes. Fails with {@link
     * SubscriptionRefusedException} when another consumer is exclusive, or this one wants to be and others exist.
     */
    CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options);

    /**
     * Takes one message for a passive subscription: a delivery to its subscriber, then the answer; with an empty queue
     * the answer alone.
     *
     * @return messages left ready, or -1 when the queue was empty
     */
    CompletionStage<Long> get(Subscription subscription);

    CompletionStage<QueueCounts> counts();

    /**
     * Whether consumers wait for messages. Does not count as use of the queue.
     *
     * @param onConsumersGone runs once on the queue's executor when the last of the consumers that count has left,
     *     but only if this node leads the queue
     */
    CompletionStage<QueueDemand> demand(Runnable onConsumersGone);

    /** Removes the ready messages. @return how many */
    CompletionStage<Long> purge();

    /** The figures for listings, or null while the leader does not answer. */
    CompletionStage<@Nullable QueueStatistics> statistics();
}
