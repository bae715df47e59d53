package io.leveret.node.cluster.origin;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.runtime.Cancellable;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Manages this node's subscriptions to one queue, and their sessions with its leader. Thread-safe. Each subscription is
 * owned by its subscriber's executor.
 */
final class OriginSubscriptions implements OriginSubscription.Owner {
    /** Delay before reconnecting, so that the metadata with the new leader can reach this node or the leader. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Poll interval while the local replica is still opening after a metadata change. */
    private static final long REPLICA_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueRoute route;
    private final OriginContext context;
    private final RemoteQueueService remoteService;
    private final LocalUsage usage;
    /** Reconnected to each new leader in creation order, because the first may be the single active consumer. */
    private final Set<OriginSubscription> subscriptions =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(OriginSubscription::sequenceNumber));

    private final AtomicLong sequenceCounter = new AtomicLong();

    OriginSubscriptions(QueueRoute route, OriginContext context, RemoteQueueService remoteService, LocalUsage usage) {
        this.route = route;
        this.context = context;
        this.remoteService = remoteService;
        this.usage = usage;
    }

    CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options) {
        OriginSubscription subscription =
                new OriginSubscription(route, this, subscriber, options, sequenceCounter.incrementAndGet());
        if (!options.isPassive()) {
            usage.addConsumer();
        }
        subscriptions.add(subscription);
        subscriber.executor().run(() -> {
            connect(subscription);
            if (!subscription.openFuture().isDone()) {
                Cancellable deadline =
                        subscriber.executor().schedule(() -> expire(subscription), context.publishDeadlineNanos);
                subscription.openFuture().whenComplete((opened, failure) -> deadline.cancel());
            }
        });
        return subscription.openFuture();
    }

    private void expire(OriginSubscription subscription) {
        if (!subscription.openFuture().isDone()) {
            subscription.failPending(route.unavailableError());
        }
    }

    boolean isEmpty() {
        return subscriptions.isEmpty();
    }

    void connect() {
        subscriptions.forEach(
                subscription -> subscription.subscriber().executor().execute(() -> connect(subscription)));
    }

    void onQueueDeleted() {
        subscriptions.forEach(
                subscription -> subscription.subscriber().executor().execute(subscription::onQueueDeleted));
    }

    /** Called when the only node that could lead the queue has gone down. */
    void onQueueLost() {
        subscriptions.forEach(subscription -> subscription
                .subscriber()
                .executor()
                .execute(() -> {
                    if (route.leader().isLost()) {
                        subscription.onQueueLost();
                    }
                }));
    }

    private void connect(OriginSubscription subscription) {
        LeaderAndEpoch leader = route.leader();
        if (route.isDeleted()) {
            subscription.onQueueDeleted();
        } else if (subscription.isEnded()) {
            return;
        } else if (leader.node() == null) {
            subscription.disconnect();
            if (leader.isLost()) {
                subscription.failPending(route.unavailableError());
            }
        } else if (subscription.needsSession(leader.epoch())
                && mustWaitForFirstConsumer(subscription, leader.epoch())) {
            subscription.disconnect();
            retry(subscription);
        } else if (leader.node().equals(context.self())) {
            connectLocal(subscription, leader.epoch());
        } else {
            PeerLink link = context.transport.link(leader.node());
            if (link != null && subscription.needsSession(leader.epoch())) {
                connectRemote(subscription, link, leader.epoch());
            }
        }
    }

    /**
     * Whether the subscription must wait until this node's first consumer has resubscribed. A new leader may refuse one
     * subscription and accept the next a moment later, which would change the single active consumer.
     */
    private boolean mustWaitForFirstConsumer(OriginSubscription subscription, long epoch) {
        QueueDefinition definition = context.store.image().queue(route.name());
        return definition != null
                && Boolean.TRUE.equals(definition.arguments().get("x-single-active-consumer"))
                && subscriptions.stream()
                        .filter(OriginSubscription::isConsumer)
                        .findFirst()
                        .filter(first -> first != subscription && first.isResubscribing(epoch))
                        .isPresent();
    }

    private void connectLocal(OriginSubscription subscription, long epoch) {
        LocalReplica replica = context.replicas.replica(route.incarnation());
        if (replica == null) {
            subscription.subscriber().executor().schedule(() -> connect(subscription), REPLICA_POLL_NANOS);
        } else if (subscription.needsSession(epoch)) {
            subscription.connect(epoch, new LocalLeaderSession(replica, epoch, subscription));
        }
    }

    private void connectRemote(OriginSubscription subscription, PeerLink link, long epoch) {
        RemoteLeaderSession session = remoteService.createSession(link, route.incarnation(), epoch, subscription);
        subscription.connect(epoch, session);
        if (!link.isOpen()) {
            remoteService.removeSession(session);
            subscription.onDisconnected(session);
        }
    }

    CompletionStage<Long> get(OriginSubscription subscription) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        subscription.subscriber().executor().run(() -> {
            if (route.leader().isLost()) {
                result.completeExceptionally(route.unavailableError());
                return;
            }
            boolean isSent = subscription.get(result);
            if (!isSent) {
                awaitLeader(subscription);
            }
        });
        return result;
    }

    @Override
    public void awaitLeader(OriginSubscription subscription) {
        subscription
                .subscriber()
                .executor()
                .schedule(() -> subscription.failPending(route.unavailableError()), context.publishDeadlineNanos);
    }

    @Override
    public void retry(OriginSubscription subscription) {
        subscription.subscriber().executor().schedule(() -> connect(subscription), RETRY_NANOS);
    }

    @Override
    public void onConsumerGone(@Nullable LeaderSession session) {
        boolean isInterrupted = !context.store.hasMajority();
        usage.removeConsumer(isInterrupted);
        if (isInterrupted
                && session != null
                && (!session.isRemote() || new FeatureFlags(context.store.cluster()).isEnabled(Feature.QUEUE_USAGE))) {
            session.reportInterruption();
        }
    }

    @Override
    public void remove(OriginSubscription subscription) {
        subscriptions.remove(subscription);
    }
}
