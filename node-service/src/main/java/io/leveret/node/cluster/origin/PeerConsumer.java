package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.queue.core.LeaderSubscription;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerOutbox;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.Leadership;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of another node at the leader of its queue: the leader's end of a {@link RemoteLeaderSession}. Deliveries
 * stop while the link has no credit, until the {@link LinkScheduler} resumes them. Owned by the queue's executor.
 */
final class PeerConsumer implements Subscriber, LinkScheduler.Waiter {
    /** A consumer that wants no more than this for each turn goes before the others. */
    private static final long MAX_SPARSE_BYTES = 64 << 10;

    private final LocalReplica replica;
    private final long epoch;
    private final PeerLink link;
    private final PeerOutbox outbox;
    private final LinkScheduler scheduler;
    private final long session;
    private final SubscriptionOptions options;
    private final boolean wantsIds;
    private @Nullable LeaderSubscription subscription;
    private boolean isPaused;
    private boolean isWaitingForLink;
    private boolean isWaitingAsSparse;
    /** Whether this consumer has sent nothing since its turn, and so may use the scheduler's overdraft. */
    private boolean mayOverdraw;

    private long ticket;
    /** The bytes that were sent with the current ticket. */
    private long sentBytes;

    PeerConsumer(
            LocalReplica replica,
            long epoch,
            PeerLink link,
            LinkScheduler scheduler,
            long session,
            RemoteFrame.SubscribeRequest asked) {
        this.replica = replica;
        this.epoch = epoch;
        this.link = link;
        this.scheduler = scheduler;
        this.ticket = scheduler.newTicket();
        this.outbox = link.outbox(replica.executor());
        this.session = session;
        this.options = asked.options();
        this.wantsIds = asked.wantsIds();
    }

    /** Subscribes at the leader and answers the other node. @return whether the consumer is open now */
    boolean open() {
        Leadership leadership = replica.leading(epoch);
        if (leadership == null) {
            send(RemoteFrame.plain(RemoteFrame.NOT_LEADER, session));
            return false;
        }
        try {
            subscription = leadership.queue().subscribe(this, options);
            send(RemoteFrame.plain(RemoteFrame.SUBSCRIBED, session));
            return true;
        } catch (SubscriptionRefusedException e) {
            send(RemoteFrame.refused(session, String.valueOf(e.getMessage())));
            return false;
        }
    }

    /**
     * Reads a frame of the origin, on the link's executor. The returned task runs on the queue's executor. It
     * does nothing if the consumer was closed meanwhile.
     */
    Runnable received(byte type, ByteBuffer in) {
        switch (type) {
            case RemoteFrame.SETTLE:
                long from = in.getLong();
                long to = in.getLong();
                Settlement settlement = RemoteFrame.settlement(in);
                return whileOpen(it -> it.settle(from, to, settlement));
            case RemoteFrame.IDENTIFY:
                return whileOpen(it -> {
                    it.identify();
                    send(RemoteFrame.identified(session, 0, 0, 0));
                });
            case RemoteFrame.GIVE_BACK:
                long number = in.getLong();
                return whileOpen(it -> it.giveBack(number));
            case RemoteFrame.LIMIT:
                int unsettledMax = (int) in.getLong();
                return whileOpen(it -> it.limit(unsettledMax));
            case RemoteFrame.PAUSE:
                return whileOpen(it -> {
                    isPaused = true;
                    it.pause();
                });
            case RemoteFrame.RESUME:
                return whileOpen(it -> {
                    isPaused = false;
                    it.resume();
                });
            case RemoteFrame.GET:
                long request = in.getLong();
                return () -> replica.runGet(whileOpen(it -> get(it, request)));
            case RemoteFrame.CANCEL:
                long seen = in.getLong();
                return whileOpen(it -> it.cancel(seen));
            case RemoteFrame.INTERRUPT:
                return this::interrupt;
            case RemoteFrame.CLOSE:
                return this::close;
            default:
                throw new IllegalArgumentException("frame " + type + " for a consumer");
        }
    }

    private Runnable whileOpen(Consumer<LeaderSubscription> act) {
        return () -> {
            if (subscription != null) {
                act.accept(subscription);
            }
        };
    }

    private void get(LeaderSubscription open, long request) {
        Leadership leadership = replica.leading(epoch);
        if (leadership != null) {
            leadership.queue().get(open).thenAccept(remaining -> send(RemoteFrame.got(session, request, remaining)));
        }
    }

    private void interrupt() {
        Leadership leadership = replica.leading(epoch);
        if (leadership != null) {
            leadership.onConsumerInterrupted();
        }
    }

    private void awaitLink(boolean isSparse) {
        if (sentBytes > 0) {
            sentBytes = 0;
            ticket = scheduler.newTicket();
        }
        isWaitingForLink = true;
        isWaitingAsSparse = isSparse;
        scheduler.await(this, isSparse, ticket);
    }

    /** Whether the queue has few bytes ready, or this consumer has taken few since its last wait and the next message is small. */
    private boolean isSparse() {
        Leadership leadership = replica.leading(epoch);
        long readyBytes = leadership == null ? 0 : leadership.queue().readyBytes();
        return leadership == null
                || readyBytes <= MAX_SPARSE_BYTES
                || sentBytes + readyBytes / leadership.queue().readyCount() <= MAX_SPARSE_BYTES;
    }

    @Override
    public void onTurn() {
        isWaitingForLink = false;
        if (subscription == null || isPaused) {
            return;
        }
        if (isWaitingAsSparse && !isSparse()) {
            awaitLink(false); // large messages have arrived meanwhile
        } else {
            mayOverdraw = !isWaitingAsSparse;
            subscription.resume();
        }
    }

    /** The session ended: the leader requeues unsettled deliveries. */
    void close() {
        LeaderSubscription open = subscription;
        subscription = null;
        if (open != null) {
            open.close();
        }
    }

    /** The link ended. If the other node lives, its subscription comes back over the next link. */
    void lost() {
        LeaderSubscription open = subscription;
        Leadership leadership = replica.leading(epoch);
        if (open != null && leadership != null) {
            subscription = null;
            leadership.closeLost(open);
        } else {
            close();
        }
    }

    private void send(ByteBuffer frame) {
        outbox.send(TrafficClass.CLIENT, PeerServiceId.QUEUE_CLIENTS, frame);
    }

    @Override
    public SerialExecutor executor() {
        return replica.executor();
    }

    /**
     * Also registers with the scheduler when the link is full. {@link Subscriber} requires a resume after every false, and this call
     * is the only sign that the queue has a message for this consumer. Only the queue's executor calls it.
     */
    @Override
    public boolean isWritable() {
        if (!isWaitingForLink && !(mayOverdraw && scheduler.hasOverdraft()) && !link.isWritable(TrafficClass.CLIENT)) {
            awaitLink(isSparse());
        }
        return !isWaitingForLink;
    }

    @Override
    public boolean wantsIds() {
        return wantsIds;
    }

    @Override
    public void identified(long number, long messageEpoch, long index) {
        send(RemoteFrame.identified(session, number, messageEpoch, index));
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        if (mayOverdraw && !link.isWritable(TrafficClass.CLIENT)) {
            scheduler.useOverdraft();
        }
        mayOverdraw = false;
        sentBytes += message.memoryBytes();
        outbox.send(
                TrafficClass.CLIENT,
                PeerServiceId.QUEUE_CLIENTS,
                RemoteFrame.deliverHead(session, number, message, isRedelivered),
                ByteBuffer.wrap(message.header()),
                ByteBuffer.wrap(message.body()));
    }

    @Override
    public void cancelled(CancelReason reason) {
        send(RemoteFrame.cancelled(session, reason));
    }
}
