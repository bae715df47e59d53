package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueuePosition;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handle through which this node's clients use a queue, until that queue is deleted. Publishes and subscriptions are
 * retained across leader changes, and are reconnected to each new leader. Thread-safe.
 */
final class ClusterQueue implements QueueHandle {
    private static final long STATISTICS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final QueueRoute route;
    private final OriginContext context;
    private final PublisherOrigins publishers;
    private final OriginSubscriptions subscriptions;
    private final LeaderQueryClient queries;
    private final LocalUsage usage;
    private final long deadlineNanos;

    ClusterQueue(QueueRoute route, OriginContext context, RemoteQueueService service, LeaderQueryClient queries) {
        this.route = route;
        this.context = context;
        this.publishers = new PublisherOrigins(route, context);
        this.usage = new LocalUsage(context.clock);
        this.subscriptions = new OriginSubscriptions(route, context, service, usage);
        this.queries = queries;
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

    @Override
    public long incarnation() {
        return route.incarnation();
    }

    QueueRoute route() {
        return route;
    }

    LocalUsage usage() {
        return usage;
    }

    boolean haveResubscribed(long epoch) {
        return route.leader().epoch() >= epoch && subscriptions.haveResubscribed(epoch);
    }

    boolean hasLocalClients() {
        return !publishers.isEmpty() || !subscriptions.isEmpty();
    }

    // ---- metadata and link events, called on the thread that raises them

    void onPlacementChanged(QueuePlacement placement) {
        if (route.update(placement)) {
            connect();
            if (route.leader().isLost()) {
                subscriptions.onQueueLost();
            }
        }
    }

    /** Called when the link to a node comes up or goes down. */
    void onLinkChanged(NodeName node) {
        if (node.equals(route.leader().node())) {
            connect();
        }
    }

    private void connect() {
        publishers.connect();
        subscriptions.connect();
    }

    /** @param wasEmpty see {@link QueueRoute#wasDeletedAsEmpty} */
    void onDeleted(boolean wasEmpty) {
        route.markDeleted(wasEmpty);
        publishers.onQueueDeleted();
        subscriptions.onQueueDeleted();
    }

    // ---- publishers

    @Override
    public boolean hasLeader() {
        return route.leader().node() != null;
    }

    @Override
    public boolean isStalled() {
        return publishers.isStalled();
    }

    @Override
    public void publish(Publisher publisher, long number, Message message) {
        publishers.publish(publisher, number, message);
    }

    @Override
    public void publishRedelivered(Publisher publisher, long number, Message message) {
        publishers.republish(publisher, number, message);
    }

    @Override
    public void settle(Publisher publisher, long number, IdRangeSet ids) {
        publishers.settle(publisher, number, ids);
    }

    @Override
    public void onDeadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters) {
        publishers.onDeadLettersSettled(publisher, floor, deadLetters);
    }

    @Override
    public void onPublisherClosed(Publisher publisher) {
        publishers.onPublisherClosed(publisher);
    }

    /** Routes a leader's response to a local channel. */
    void dispatchToOrigin(SerialExecutor caller, OriginMessage.ToOrigin message) {
        publishers.onLeaderMessage(caller, message);
    }

    // ---- consumers

    @Override
    public CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options) {
        return subscriptions.subscribe(subscriber, options);
    }

    @Override
    public CompletionStage<Long> get(Subscription subscription) {
        return usage.track(() -> subscriptions.get((OriginSubscription) subscription));
    }

    // ---- leader queries

    @Override
    public CompletionStage<QueueCounts> counts() {
        return usage.track(() -> queries.send(route, new LeaderQuery.Counts(), deadlineNanos));
    }

    @Override
    public CompletionStage<QueueDemand> demand(@Nullable Runnable onConsumersGone) {
        return queries.send(route, new LeaderQuery.Demand(onConsumersGone), deadlineNanos);
    }

    @Override
    public CompletionStage<QueuePosition> position(MessageId after) {
        return queries.send(route, new LeaderQuery.Position(after), deadlineNanos);
    }

    @Override
    public CompletionStage<IdRangeSet> findPresent(IdRangeSet ids) {
        return queries.send(route, new LeaderQuery.Presence(ids), deadlineNanos);
    }

    @Override
    public CompletionStage<Long> purge() {
        return queries.send(route, new LeaderQuery.Purge(), deadlineNanos);
    }

    @Override
    public CompletionStage<@Nullable QueueStatistics> statistics() {
        return queries.send(route, new LeaderQuery.Statistics(), STATISTICS_TIMEOUT_NANOS)
                .handle((stats, failure) -> failure == null ? stats : null);
    }

    @Override
    public @Nullable CompletionStage<DeletionRequest.Result> deleteIf(DeletionRequest request) {
        return context.store.cluster().isEnabled(Feature.ATOMIC_DELETION)
                ? queries.send(route, new LeaderQuery.Delete(request), deadlineNanos)
                : null;
    }

    @Override
    public CompletionStage<Long> drainDeadLetters() {
        return route.leader().node() == null
                ? CompletableFuture.completedFuture(0L)
                : new DeadLetterDrain(this, queries.executor(), context.clock).start();
    }
}
