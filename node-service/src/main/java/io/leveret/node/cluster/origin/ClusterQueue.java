package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One life of a queue, from its declaration to its deletion, for the clients of this node. Publishes and subscriptions
 * stay here while the leader changes, and are connected to each new one. Any thread.
 */
final class ClusterQueue implements QueueHandle {
    private static final long STATISTICS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final QueueRoute route;
    private final PublisherOrigins publishers;
    private final OriginSubscriptions subscriptions;
    private final LeaderQueryClient questions;
    private final LocalUsage usage;
    private final long deadlineNanos;

    ClusterQueue(QueueRoute route, OriginContext context, RemoteQueueService service, LeaderQueryClient questions) {
        this.route = route;
        this.publishers = new PublisherOrigins(route, context);
        this.usage = new LocalUsage(context.clock);
        this.subscriptions = new OriginSubscriptions(route, context, service, usage);
        this.questions = questions;
        this.deadlineNanos = context.publishDeadlineNanos;
    }

    @Override
    public QueueName name() {
        return route.name();
    }

    @Override
    public boolean isDeleted() {
        return route.isDeleted();
    }

    QueueRoute route() {
        return route;
    }

    LocalUsage usage() {
        return usage;
    }

    boolean hasLocalClients() {
        return !publishers.isEmpty() || !subscriptions.isEmpty();
    }

    // ---- metadata and links, on the thread that reports the change

    /** The placement changed. */
    void placed(QueuePlacement placement) {
        if (route.update(placement)) {
            connect();
            if (route.lead().isLost()) {
                subscriptions.queueLost();
            }
        }
    }

    /** The link to a node came up or ended. */
    void linkChanged(NodeName node) {
        if (node.equals(route.lead().node())) {
            connect();
        }
    }

    private void connect() {
        publishers.connect();
        subscriptions.connect();
    }

    void deleted() {
        route.delete();
        publishers.queueDeleted();
        subscriptions.queueDeleted();
    }

    // ---- publishers

    @Override
    public boolean isStalled() {
        return publishers.isStalled();
    }

    @Override
    public void publish(Publisher publisher, long number, Message message) {
        publishers.publish(publisher, number, message);
    }

    @Override
    public void publishAgain(Publisher publisher, long number, Message message) {
        publishers.publishAgain(publisher, number, message);
    }

    @Override
    public void settle(Publisher publisher, long number, IdRangeSet ids) {
        publishers.settle(publisher, number, ids);
    }

    @Override
    public void deadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters) {
        publishers.deadLettersSettled(publisher, floor, deadLetters);
    }

    @Override
    public void publisherClosed(Publisher publisher) {
        publishers.closed(publisher);
    }

    /** A leader answers a channel of this node. @param from the calling executor */
    void toOrigin(SerialExecutor from, OriginMessage.ToOrigin message) {
        publishers.received(from, message);
    }

    // ---- consumers

    @Override
    public CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options) {
        return subscriptions.subscribe(subscriber, options);
    }

    @Override
    public CompletionStage<Long> get(Subscription passive) {
        return usage.track(() -> subscriptions.get((OriginSubscription) passive));
    }

    // ---- questions to the leader

    @Override
    public CompletionStage<QueueCounts> counts() {
        return usage.track(() -> questions.ask(route, new LeaderQuery.Counts(), deadlineNanos));
    }

    @Override
    public CompletionStage<QueueDemand> demand(Runnable whenConsumersLeave) {
        return questions.ask(route, new LeaderQuery.Demand(whenConsumersLeave), deadlineNanos);
    }

    @Override
    public CompletionStage<Long> purge() {
        return questions.ask(route, new LeaderQuery.Purge(), deadlineNanos);
    }

    @Override
    public CompletionStage<@Nullable QueueStatistics> statistics() {
        return questions
                .ask(route, new LeaderQuery.Statistics(), STATISTICS_NANOS_MAX)
                .handle((answer, failure) -> failure == null ? answer : null);
    }
}
