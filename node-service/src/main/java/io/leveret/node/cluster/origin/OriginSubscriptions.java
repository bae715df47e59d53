package io.leveret.node.cluster.origin;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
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
    /** Ordered by creation, which is the order for reconnecting: the oldest may be the single active consumer. */
    private final Set<OriginSubscription> subscriptions =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(OriginSubscription::sequence));

    private final AtomicLong lastSequence = new AtomicLong();

    OriginSubscriptions(QueueRoute route, OriginContext context, RemoteQueueService remoteService, LocalUsage usage) {
        this.route = route;
        this.context = context;
        this.remoteService = remoteService;
        this.usage = usage;
    }

    CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options) {
        OriginSubscription sub =
                new OriginSubscription(route, this, subscriber, options, lastSequence.incrementAndGet());
        if (!options.isPassive()) {
            usage.addConsumer();
        }
        subscriptions.add(sub);
        subscriber.executor().run(() -> {
            connect(sub);
            if (!sub.openFuture().isDone()) {
                Cancellable deadline = subscriber.executor().schedule(() -> expire(sub), context.publishDeadlineNanos);
                sub.openFuture().whenComplete((opened, failure) -> deadline.cancel());
            }
        });
        return sub.openFuture();
    }

    private void expire(OriginSubscription sub) {
        if (!sub.openFuture().isDone()) {
            sub.failPending(route.unavailableError());
        }
    }

    boolean isEmpty() {
        return subscriptions.isEmpty();
    }

    /** Whether no subscription is still on its way from an earlier leader to that of this epoch. */
    boolean haveResubscribed(long epoch) {
        return subscriptions.stream().noneMatch(sub -> sub.isResubscribing(epoch));
    }

    void connect() {
        subscriptions.forEach(sub -> sub.subscriber().executor().execute(() -> connect(sub)));
    }

    @Override
    public boolean supportsAbort(LeaderSession session) {
        return !session.isRemote() || context.store.cluster().isEnabled(Feature.CONSUMER_CLAIMS);
    }

    void onQueueDeleted() {
        subscriptions.forEach(sub -> sub.subscriber().executor().execute(sub::onQueueDeleted));
    }

    /** Called when the only node that could lead the queue has gone down. */
    void onQueueLost() {
        subscriptions.forEach(sub -> sub.subscriber().executor().execute(() -> {
            if (route.leader().isLost()) {
                sub.onQueueLost();
            }
        }));
    }

    private void connect(OriginSubscription sub) {
        LeaderAndEpoch leader = route.leader();
        if (route.isDeleted()) {
            sub.onQueueDeleted();
        } else if (sub.isEnded()) {
            return;
        } else if (leader.node() == null) {
            sub.disconnect();
            if (leader.isLost()) {
                sub.failPending(route.unavailableError());
            }
        } else if (sub.needsSession(leader.epoch()) && awaitsFirstConsumer(sub, leader.epoch())) {
            sub.disconnect();
            retry(sub);
        } else if (leader.node().equals(context.self())) {
            connectLocal(sub, leader.epoch());
        } else {
            PeerLink link = context.transport.link(leader.node());
            if (link != null && sub.needsSession(leader.epoch())) {
                connectRemote(sub, link, leader.epoch());
            }
        }
    }

    /**
     * Whether the subscription must wait until this node's first consumer has resubscribed. A new leader may refuse one
     * subscription and accept the next a moment later, which would change the single active consumer.
     */
    private boolean awaitsFirstConsumer(OriginSubscription sub, long epoch) {
        QueueDefinition definition = context.store.image().queue(route.name());
        return definition != null
                && Boolean.TRUE.equals(definition.arguments().get("x-single-active-consumer"))
                && subscriptions.stream()
                        .filter(OriginSubscription::isConsumer)
                        .findFirst()
                        .filter(first -> first != sub && first.isResubscribing(epoch))
                        .isPresent();
    }

    private void connectLocal(OriginSubscription sub, long epoch) {
        LocalReplica replica = context.replicas.replica(route.incarnation());
        if (replica == null) {
            sub.subscriber().executor().schedule(() -> connect(sub), REPLICA_POLL_NANOS);
        } else if (sub.needsSession(epoch)) {
            sub.connect(epoch, new LocalLeaderSession(replica, epoch, sub));
        }
    }

    private void connectRemote(OriginSubscription sub, PeerLink link, long epoch) {
        RemoteLeaderSession session = remoteService.createSession(link, route.incarnation(), epoch, sub);
        sub.connect(epoch, session);
        if (!link.isOpen()) {
            remoteService.removeSession(session);
            sub.onDisconnected(session);
        }
    }

    CompletionStage<Long> get(OriginSubscription sub) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        sub.subscriber().executor().run(() -> {
            if (route.leader().isLost()) {
                result.completeExceptionally(route.unavailableError());
                return;
            }
            boolean isSent = sub.get(result);
            if (!isSent) {
                awaitLeader(sub);
            }
        });
        return result;
    }

    @Override
    public void awaitLeader(OriginSubscription sub) {
        sub.subscriber()
                .executor()
                .schedule(() -> sub.failPending(route.unavailableError()), context.publishDeadlineNanos);
    }

    @Override
    public long deadlineNanos() {
        return context.publishDeadlineNanos;
    }

    @Override
    public void retry(OriginSubscription sub) {
        sub.subscriber().executor().schedule(() -> connect(sub), RETRY_NANOS);
    }

    @Override
    public void onConsumerGone(@Nullable LeaderSession session) {
        boolean isInterrupted = !context.store.hasMajority();
        usage.removeConsumer(isInterrupted);
        if (isInterrupted
                && session != null
                && (!session.isRemote() || context.store.cluster().isEnabled(Feature.QUEUE_USAGE))) {
            session.reportInterruption();
        }
    }

    @Override
    public void remove(OriginSubscription sub) {
        subscriptions.remove(sub);
    }
}
