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
 * All subscriptions of this node to one queue, and their sessions with its leader. Any thread may call; each
 * subscription belongs to the executor of its subscriber.
 */
final class OriginSubscriptions implements OriginSubscription.Owner {
    /** The metadata that names the next leader is on its way, to this node or to the leader. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The metadata has just been applied, and the local replica is still being opened. */
    private static final long REPLICA_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueRoute route;
    private final OriginContext context;
    private final RemoteQueueService remoteService;
    private final LocalUsage usage;
    /** Each new leader gets them in the order in which they were made: the first may be the single active consumer. */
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

    /** Connects all subscriptions to the current leader. */
    void connect() {
        subscriptions.forEach(
                subscription -> subscription.subscriber().executor().execute(() -> connect(subscription)));
    }

    /** The queue is deleted. */
    void onQueueDeleted() {
        subscriptions.forEach(
                subscription -> subscription.subscriber().executor().execute(subscription::onQueueDeleted));
    }

    /** The only node that could lead the queue is gone. */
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
     * A new leader may refuse one subscription and accept the next a moment later. So with a single active consumer, the others
     * wait until this node's first consumer is back.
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
