package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.queue.core.Claim;
import io.leveret.node.broker.queue.core.LeaderSubscription;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session with a local leader. If the subscriber and the queue share an event loop, they call each other directly.
 * Otherwise calls are handed over to the other executor in batches.
 */
final class LocalLeaderSession implements LeaderSession, Subscriber {
    private final LocalReplica replica;
    private final long epoch;
    private final LeaderSessionListener listener;
    private final Subscriber subscriber;
    private final SubscriptionOptions options;
    private final SerialExecutor subscriberExecutor;
    private final SerialExecutor queueExecutor;
    private final boolean needsMessageIds;
    /** Null before the session opens and after it closes. Accessed only on the queue's executor. */
    private @Nullable LeaderSubscription subscription;

    LocalLeaderSession(LocalReplica replica, long epoch, OriginSubscription origin) {
        this.replica = replica;
        this.epoch = epoch;
        this.listener = origin;
        this.subscriber = origin.subscriber();
        this.options = origin.options();
        this.subscriberExecutor = subscriber.executor();
        this.queueExecutor = replica.executor();
        this.needsMessageIds = subscriber.needsMessageIds();
    }

    private void runOnLeader(Runnable task) {
        subscriberExecutor.runOn(queueExecutor, task);
    }

    private void runOnOrigin(Runnable task) {
        queueExecutor.runOn(subscriberExecutor, task);
    }

    private void withSubscription(Consumer<LeaderSubscription> action) {
        runOnLeader(() -> {
            if (subscription != null) {
                action.accept(subscription);
            }
        });
    }

    @Override
    public void open(@Nullable Claim claim) {
        runOnLeader(() -> {
            Leadership leadership = replica.leadership(epoch);
            if (leadership == null || !leadership.serving().allows(Operation.CONSUME)) {
                runOnOrigin(() -> listener.onNotLeader(this));
                return;
            }
            try {
                subscription = leadership.queue().subscribe(this, options, claim);
                runOnOrigin(() -> listener.onOpened(this));
            } catch (SubscriptionRefusedException e) {
                String reason = String.valueOf(e.getMessage());
                runOnOrigin(() -> listener.onRefused(this, reason));
            }
        });
    }

    @Override
    public void onClaimPrepared() {
        runInBatch(LeaderSubscription::onClaimPrepared);
    }

    @Override
    public void requestSettlementReport() {
        runInBatch(LeaderSubscription::requestSettlementReport);
    }

    private void runInBatch(Consumer<LeaderSubscription> request) {
        withSubscription(target -> replica.runInBatch(epoch, leadership -> request.accept(target)));
    }

    @Override
    public void requestMessageIds() {
        withSubscription(target -> {
            target.requestMessageIds();
            runOnOrigin(() -> listener.onMessageId(this, 0, 0, 0, 0));
        });
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        withSubscription(target -> target.settle(from, to, settlement));
    }

    @Override
    public void returnUndelivered(long number) {
        withSubscription(target -> target.returnUndelivered(number));
    }

    @Override
    public void setMaxUnsettled(int maxUnsettled) {
        withSubscription(target -> target.setMaxUnsettled(maxUnsettled));
    }

    @Override
    public void pause() {
        withSubscription(LeaderSubscription::pause);
    }

    @Override
    public void resume() {
        withSubscription(LeaderSubscription::resume);
    }

    /**
     * Queues the get behind the leader's pending tasks, even on the same event loop. Another connection may have just
     * closed, and its messages must be requeued first.
     */
    @Override
    public void get(long requestId) {
        runOnLeader(() -> queueExecutor.execute(() -> replica.runGet(() -> {
            LeaderSubscription current = subscription;
            Leadership leadership = replica.leadership(epoch);
            if (current != null && leadership != null) {
                leadership
                        .queue()
                        .get(current)
                        .thenAccept(remaining -> listener.onGetCompleted(this, requestId, remaining));
            }
        })));
    }

    @Override
    public void cancel(long lastSeen) {
        withSubscription(target -> target.cancel(lastSeen));
    }

    @Override
    public void close() {
        withSubscription(target -> {
            subscription = null;
            target.close();
        });
    }

    @Override
    public void abort() {
        withSubscription(LeaderSubscription::abort);
    }

    @Override
    public void reportInterruption() {
        runOnLeader(() ->
                replica.ifLeading(epoch, leadership -> leadership.deleter().onConsumerInterrupted()));
    }

    @Override
    public boolean isRemote() {
        return false;
    }

    // ---- Subscriber: the leader itself hands each batch of deliveries to the subscriber's executor

    @Override
    public SerialExecutor executor() {
        return subscriberExecutor;
    }

    @Override
    public boolean isWritable() {
        return subscriber.isWritable();
    }

    @Override
    public boolean needsMessageIds() {
        return needsMessageIds;
    }

    @Override
    public void onMessageId(long number, long epoch, long index, long requeueCount) {
        listener.onMessageId(this, number, epoch, index, requeueCount);
    }

    @Override
    public boolean needsInlineIds() {
        return subscriber.needsInlineIds();
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        deliver(number, null, message, isRedelivered);
    }

    @Override
    @SuppressWarnings("IllegalCatch") // an error in one connection must not break the calling queue
    public void deliver(long number, @Nullable MessageId id, Message message, boolean isRedelivered) {
        try {
            listener.onDelivery(this, number, id, message, isRedelivered);
        } catch (RuntimeException e) {
            subscriberExecutor.execute(() -> {
                throw e;
            });
        }
    }

    @Override
    public void onClaimable(boolean isActive) {
        listener.onClaimable(this, isActive);
    }

    @Override
    public void onSettlementsDurable() {
        listener.onSettlementsDurable(this);
    }

    @Override
    public void onCancelled(CancelReason reason) {
        listener.onCancelled(this, reason);
    }
}
