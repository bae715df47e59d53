package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.queue.core.LeaderSubscription;
import io.leveret.node.cluster.replication.Leadership;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session with a leader on this node. If subscriber and queue have the same executor, they call each other; otherwise
 * each passes the calls of a batch to the other's executor together.
 */
final class LocalLeaderSession implements LeaderSession, Subscriber {
    private final LocalReplica replica;
    private final long epoch;
    private final LeaderSessionListener listener;
    private final Subscriber subscriber;
    private final SubscriptionOptions options;
    private final SerialExecutor here;
    private final SerialExecutor there;
    private final boolean wantsIds;
    /** Null before the opening and after the end. Used on the queue's executor only. */
    private @Nullable LeaderSubscription subscription;

    LocalLeaderSession(LocalReplica replica, long epoch, OriginSubscription origin) {
        this.replica = replica;
        this.epoch = epoch;
        this.listener = origin;
        this.subscriber = origin.subscriber();
        this.options = origin.options();
        this.here = subscriber.executor();
        this.there = replica.executor();
        this.wantsIds = subscriber.wantsIds();
    }

    private void toLeader(Runnable task) {
        if (here.loop() == there.loop()) {
            there.run(task);
        } else {
            here.handOver(there, task);
        }
    }

    private void toOrigin(Runnable task) {
        if (here.loop() == there.loop()) {
            here.run(task);
        } else {
            there.handOver(here, task);
        }
    }

    private void withSubscription(Consumer<LeaderSubscription> act) {
        toLeader(() -> {
            if (subscription != null) {
                act.accept(subscription);
            }
        });
    }

    @Override
    public void open() {
        toLeader(() -> {
            Leadership leadership = replica.leading(epoch);
            if (leadership == null) {
                toOrigin(() -> listener.notLeader(this));
                return;
            }
            try {
                subscription = leadership.queue().subscribe(this, options);
                toOrigin(() -> listener.opened(this));
            } catch (SubscriptionRefusedException e) {
                String reason = String.valueOf(e.getMessage());
                toOrigin(() -> listener.refused(this, reason));
            }
        });
    }

    @Override
    public void identify() {
        withSubscription(it -> {
            it.identify();
            toOrigin(() -> listener.identified(this, 0, 0, 0));
        });
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        withSubscription(it -> it.settle(from, to, settlement));
    }

    @Override
    public void giveBack(long number) {
        withSubscription(it -> it.giveBack(number));
    }

    @Override
    public void limit(int unsettledMax) {
        withSubscription(it -> it.limit(unsettledMax));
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
     * Waits for tasks that others have given to the leader, also on the same loop. Another connection may just have
     * closed, and its messages must be back in the queue.
     */
    @Override
    public void get(long request) {
        toLeader(() -> there.execute(() -> replica.runGet(() -> {
            LeaderSubscription open = subscription;
            Leadership leadership = replica.leading(epoch);
            if (open != null && leadership != null) {
                leadership.queue().get(open).thenAccept(remaining -> listener.got(this, request, remaining));
            }
        })));
    }

    @Override
    public void cancel(long seen) {
        withSubscription(it -> it.cancel(seen));
    }

    @Override
    public void close() {
        withSubscription(it -> {
            subscription = null;
            it.close();
        });
    }

    @Override
    public void interrupt() {
        toLeader(() -> {
            Leadership leadership = replica.leading(epoch);
            if (leadership != null) {
                leadership.onConsumerInterrupted();
            }
        });
    }

    @Override
    public boolean isRemote() {
        return false;
    }

    // ---- Subscriber, for the leader: it passes the deliveries of a batch to the subscriber's executor itself

    @Override
    public SerialExecutor executor() {
        return here;
    }

    @Override
    public boolean isWritable() {
        return subscriber.isWritable();
    }

    @Override
    public boolean wantsIds() {
        return wantsIds;
    }

    @Override
    public void identified(long number, long epoch, long index) {
        listener.identified(this, number, epoch, index);
    }

    @Override
    @SuppressWarnings("IllegalCatch") // an error of one connection must not break the queue, which calls this
    public void deliver(long number, Message message, boolean isRedelivered) {
        try {
            listener.delivered(this, number, message, isRedelivered);
        } catch (RuntimeException e) {
            here.execute(() -> {
                throw e;
            });
        }
    }

    @Override
    public void cancelled(CancelReason reason) {
        listener.cancelled(this, reason);
    }
}
