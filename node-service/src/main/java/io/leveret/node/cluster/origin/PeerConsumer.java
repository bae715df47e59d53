package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.queue.core.Claim;
import io.leveret.node.broker.queue.core.LeaderSubscription;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerOutbox;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.Reserve;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Represents a remote consumer at its queue's leader: the leader's end of a {@link RemoteLeaderSession}. Deliveries
 * pause while the link has no credit, until the {@link LinkScheduler} resumes them. Owned by the queue's executor.
 */
final class PeerConsumer implements Subscriber, LinkScheduler.Waiter {
    /** A consumer with at most this many bytes to send per turn is "sparse", and gets priority on the link. */
    static final long MAX_SPARSE_BYTES = 64 << 10;

    private final LocalReplica replica;
    private final long epoch;
    private final PeerLink link;
    private final PeerOutbox outbox;
    private final LinkScheduler scheduler;
    private final long sessionId;
    private final SubscriptionOptions options;
    private final boolean needsMessageIds;
    private final boolean needsInlineIds;
    private @Nullable LeaderSubscription subscription;
    private boolean isPaused;
    private boolean isWaiting;
    private boolean isWaitingAsSparse;
    /** Whether the consumer may send one message even if the link is full, as it has sent nothing in this turn. */
    private boolean mayOverdraw;

    /** The reserve to charge for the next delivery, if the link was full. */
    private @Nullable Reserve reserve;

    private long ticket;
    /** Bytes sent since the consumer last took a ticket from the {@link LinkScheduler}. */
    private long sentBytes;

    PeerConsumer(
            LocalReplica replica,
            long epoch,
            PeerLink link,
            LinkScheduler scheduler,
            long sessionId,
            RemoteFrame.SubscribeRequest request,
            boolean needsInlineIds) {
        this.replica = replica;
        this.epoch = epoch;
        this.link = link;
        this.scheduler = scheduler;
        this.ticket = scheduler.newTicket();
        this.outbox = link.outbox(replica.executor()).forStream(replica.incarnation());
        this.sessionId = sessionId;
        this.options = request.options();
        this.needsMessageIds = request.needsMessageIds();
        this.needsInlineIds = needsInlineIds;
    }

    /** Subscribes at the leader and responds to the remote node. Returns whether the subscription succeeded. */
    boolean open(@Nullable Claim claim) {
        Leadership leadership = replica.leadership(epoch);
        if (leadership == null || !leadership.serving().allows(Operation.CONSUME)) {
            send(RemoteFrame.withoutPayload(RemoteFrame.NOT_LEADER, sessionId));
            return false;
        }
        try {
            subscription = leadership.queue().subscribe(this, options, claim);
            send(RemoteFrame.withoutPayload(RemoteFrame.SUBSCRIBED, sessionId));
            return true;
        } catch (SubscriptionRefusedException e) {
            send(RemoteFrame.refused(sessionId, String.valueOf(e.getMessage())));
            return false;
        }
    }

    /**
     * Decodes a frame from the consumer's node, on the link's executor. The returned task must run on the queue's
     * executor, and does nothing if the consumer has been closed by then.
     */
    Runnable decodeFrame(byte type, ByteBuffer in) {
        switch (type) {
            case RemoteFrame.SETTLE:
                long from = in.getLong();
                long to = in.getLong();
                Settlement settlement = RemoteFrame.readSettlement(in);
                return ifOpen(target -> target.settle(from, to, settlement));
            case RemoteFrame.REQUEST_MESSAGE_IDS:
                return ifOpen(target -> {
                    target.requestMessageIds();
                    send(RemoteFrame.messageId(sessionId, 0, 0, 0, QueueSettings.NOT_COUNTED));
                });
            case RemoteFrame.RETURN_UNDELIVERED:
                long number = in.getLong();
                return ifOpen(target -> target.returnUndelivered(number));
            case RemoteFrame.LIMIT:
                int maxUnsettled = (int) in.getLong();
                return ifOpen(target -> target.setMaxUnsettled(maxUnsettled));
            case RemoteFrame.PAUSE:
                return ifOpen(target -> {
                    isPaused = true;
                    target.pause();
                });
            case RemoteFrame.RESUME:
                return ifOpen(target -> {
                    isPaused = false;
                    target.resume();
                });
            case RemoteFrame.GET:
                long requestId = in.getLong();
                return () -> replica.runGet(ifOpen(target -> get(target, requestId)));
            case RemoteFrame.CANCEL:
                long lastSeen = in.getLong();
                return ifOpen(target -> target.cancel(lastSeen));
            case RemoteFrame.CLAIM_PREPARED:
                return inBatch(LeaderSubscription::onClaimPrepared);
            case RemoteFrame.REQUEST_SETTLEMENT_REPORT:
                return inBatch(LeaderSubscription::requestSettlementReport);
            case RemoteFrame.ABORT:
                return ifOpen(LeaderSubscription::abort);
            case RemoteFrame.INTERRUPT:
                return () -> replica.ifLeading(
                        epoch, leadership -> leadership.deleter().onConsumerInterrupted());
            case RemoteFrame.CLOSE:
                return this::close;
            default:
                throw new IllegalArgumentException("frame " + type + " for a consumer");
        }
    }

    private Runnable ifOpen(Consumer<LeaderSubscription> action) {
        return () -> {
            if (subscription != null) {
                action.accept(subscription);
            }
        };
    }

    private void get(LeaderSubscription current, long requestId) {
        Leadership leadership = replica.leadership(epoch);
        if (leadership != null) {
            leadership
                    .queue()
                    .get(current)
                    .thenAccept(remaining -> send(RemoteFrame.getResult(sessionId, requestId, remaining)));
        }
    }

    private Runnable inBatch(Consumer<LeaderSubscription> request) {
        return ifOpen(target -> replica.runInBatch(epoch, leadership -> request.accept(target)));
    }

    private void waitForCredit(boolean isSparse) {
        if (sentBytes > 0) {
            sentBytes = 0;
            ticket = scheduler.newTicket();
        }
        isWaiting = true;
        isWaitingAsSparse = isSparse;
        scheduler.enqueue(this, isSparse, ticket);
    }

    /** Whether the consumer has little to send: the backlog is small, or an average message still fits in this turn. */
    private boolean isSparse() {
        Leadership leadership = replica.leadership(epoch);
        long readyBytes = leadership == null ? 0 : leadership.queue().readyBytes();
        return leadership == null
                || readyBytes <= MAX_SPARSE_BYTES
                || sentBytes + readyBytes / leadership.queue().readyCount() <= MAX_SPARSE_BYTES;
    }

    @Override
    public void onTurn() {
        isWaiting = false;
        if (subscription == null || isPaused) {
            return;
        }
        if (isWaitingAsSparse && !isSparse()) {
            waitForCredit(false); // large messages have arrived meanwhile
        } else {
            mayOverdraw = !isWaitingAsSparse;
            subscription.resume();
        }
    }

    /** Closes the subscription. The leader requeues unsettled deliveries. */
    void close() {
        LeaderSubscription current = subscription;
        subscription = null;
        if (current != null) {
            current.close();
        }
    }

    /** Called when the link closes. If the remote node is still alive, it resubscribes over the next link. */
    void onLinkLost() {
        LeaderSubscription current = subscription;
        Leadership leadership = replica.leadership(epoch);
        if (current != null && leadership != null) {
            subscription = null;
            leadership.deleter().closeLostConsumer(current);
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
     * Whether the link can take a delivery. If not, registers with the scheduler for a later resume, as
     * {@link Subscriber} requires. This call is the only signal that the queue has a message for this consumer. Called
     * only on the queue's executor.
     */
    @Override
    public boolean isWritable() {
        reserve = null;
        if (!isWaiting && !(mayOverdraw && scheduler.hasOverdraft()) && !link.isWritable(TrafficClass.CLIENT)) {
            boolean isSparse = isSparse();
            if (isSparse && link.hasReserve(Reserve.SPARSE)) {
                reserve = Reserve.SPARSE;
            } else if (link.hasReserve(Reserve.BULK)) {
                reserve = Reserve.BULK;
            } else {
                waitForCredit(isSparse);
            }
        }
        return !isWaiting;
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public boolean needsMessageIds() {
        return needsMessageIds;
    }

    @Override
    public void onMessageId(long number, long messageEpoch, long index, long requeueCount) {
        send(RemoteFrame.messageId(sessionId, number, messageEpoch, index, requeueCount));
    }

    @Override
    public boolean needsInlineIds() {
        return needsInlineIds;
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        deliver(number, null, message, isRedelivered);
    }

    @Override
    public void deliver(long number, @Nullable MessageId id, Message message, boolean isRedelivered) {
        if (reserve != null) {
            link.useReserve(reserve, message.memoryBytes());
        } else if (mayOverdraw && !link.isWritable(TrafficClass.CLIENT)) {
            scheduler.useOverdraft();
        }
        mayOverdraw = false;
        sentBytes += message.memoryBytes();
        outbox.send(
                TrafficClass.CLIENT,
                PeerServiceId.QUEUE_CLIENTS,
                RemoteFrame.deliverHead(sessionId, number, id, message, isRedelivered),
                ByteBuffer.wrap(message.header()),
                ByteBuffer.wrap(message.body()));
    }

    @Override
    public void onClaimable(boolean isActive) {
        send(RemoteFrame.withNumber(RemoteFrame.CLAIMABLE, sessionId, isActive ? 1 : 0));
    }

    @Override
    public void onSettlementsDurable() {
        send(RemoteFrame.withoutPayload(RemoteFrame.SETTLEMENTS_DURABLE, sessionId));
    }

    @Override
    public void onCancelled(CancelReason reason) {
        send(RemoteFrame.cancelled(sessionId, reason));
    }
}
