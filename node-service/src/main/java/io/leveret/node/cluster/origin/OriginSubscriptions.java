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
    private static final long REPLICA_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueRoute queue;
    private final OriginContext context;
    private final RemoteQueueService service;
    private final LocalUsage usage;
    /** Each new leader gets them in the order in which they were made: the first may be the single active consumer. */
    private final Set<OriginSubscription> subscriptions =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(OriginSubscription::serial));

    private final AtomicLong serials = new AtomicLong();

    OriginSubscriptions(QueueRoute queue, OriginContext context, RemoteQueueService service, LocalUsage usage) {
        this.queue = queue;
        this.context = context;
        this.service = service;
        this.usage = usage;
    }

    CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options) {
        OriginSubscription subscription =
                new OriginSubscription(queue, this, subscriber, options, serials.incrementAndGet());
        if (!options.isPassive()) {
            usage.addConsumer();
        }
        subscriptions.add(subscription);
        subscriber.executor().run(() -> {
            connect(subscription);
            if (!subscription.opening().isDone()) {
                Cancellable deadline =
                        subscriber.executor().schedule(() -> expire(subscription), context.publishDeadlineNanos);
                subscription.opening().whenComplete((opened, failure) -> deadline.cancel());
            }
        });
        return subscription.opening();
    }

    private void expire(OriginSubscription subscription) {
        if (!subscription.opening().isDone()) {
            subscription.unavailable(queue.unavailable());
        }
    }

    boolean isEmpty() {
        return subscriptions.isEmpty();
    }

    /** Connects all subscriptions to the current leader. */
    void connect() {
        subscriptions.forEach(each -> each.subscriber().executor().execute(() -> connect(each)));
    }

    /** The queue is deleted. */
    void queueDeleted() {
        subscriptions.forEach(each -> each.subscriber().executor().execute(each::queueDeleted));
    }

    /** The only node that could lead the queue is gone. */
    void queueLost() {
        subscriptions.forEach(each -> each.subscriber().executor().execute(() -> {
            if (queue.lead().isLost()) {
                each.lost();
            }
        }));
    }

    private void connect(OriginSubscription subscription) {
        LeaderAndEpoch lead = queue.lead();
        if (queue.isDeleted()) {
            subscription.queueDeleted();
        } else if (subscription.isEnded()) {
            return;
        } else if (lead.node() == null) {
            subscription.disconnect();
            if (lead.isLost()) {
                subscription.unavailable(queue.unavailable());
            }
        } else if (subscription.wants(lead.epoch()) && mustYield(subscription, lead.epoch())) {
            subscription.disconnect();
            retry(subscription);
        } else if (lead.node().equals(context.self())) {
            connectHere(subscription, lead.epoch());
        } else {
            PeerLink link = context.transport.link(lead.node());
            if (link != null && subscription.wants(lead.epoch())) {
                connectThere(subscription, link, lead.epoch());
            }
        }
    }

    /**
     * A new leader may refuse one subscription and accept the next a moment later. So with a single active consumer, the others
     * wait until this node's first consumer is back.
     */
    private boolean mustYield(OriginSubscription subscription, long epoch) {
        QueueDefinition definition = context.store.image().queue(queue.name());
        return definition != null
                && Boolean.TRUE.equals(definition.arguments().get("x-single-active-consumer"))
                && subscriptions.stream()
                        .filter(OriginSubscription::isConsumer)
                        .findFirst()
                        .filter(first -> first != subscription && first.isResubscribing(epoch))
                        .isPresent();
    }

    private void connectHere(OriginSubscription subscription, long epoch) {
        LocalReplica replica = context.replicas.replica(queue.incarnation());
        if (replica == null) {
            subscription.subscriber().executor().schedule(() -> connect(subscription), REPLICA_NANOS);
        } else if (subscription.wants(epoch)) {
            subscription.connect(epoch, new LocalLeaderSession(replica, epoch, subscription));
        }
    }

    private void connectThere(OriginSubscription subscription, PeerLink link, long epoch) {
        RemoteLeaderSession session = service.session(link, queue.incarnation(), epoch, subscription);
        subscription.connect(epoch, session);
        if (!link.isOpen()) {
            service.forget(session);
            subscription.disconnected(session);
        }
    }

    CompletionStage<Long> get(OriginSubscription subscription) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        subscription.subscriber().executor().run(() -> {
            if (queue.lead().isLost()) {
                answer.completeExceptionally(queue.unavailable());
                return;
            }
            boolean isAsked = subscription.get(answer);
            if (!isAsked) {
                awaitLeader(subscription);
            }
        });
        return answer;
    }

    @Override
    public void awaitLeader(OriginSubscription subscription) {
        subscription
                .subscriber()
                .executor()
                .schedule(() -> subscription.unavailable(queue.unavailable()), context.publishDeadlineNanos);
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
            session.interrupt();
        }
    }

    @Override
    public void forget(OriginSubscription subscription) {
        subscriptions.remove(subscription);
    }
}
