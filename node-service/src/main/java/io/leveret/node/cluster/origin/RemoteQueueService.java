package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscriber.CancelReason;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerService;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.context.OriginSink;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.OriginMessageCodec;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Connects publishers and consumers to leaders on other nodes. Hands each frame from the link's executor to the
 * receiver's executor, in order, and returns the link's flow-control credit once the frame has been handled. Consumer
 * sessions end when their link closes.
 */
final class RemoteQueueService implements PeerService, PeerListener {
    private static final byte FIRST_LEADER_FRAME_TYPE = 32;

    private record ConsumerKey(long link, long session) {}

    private final OriginContext context;
    private final OriginSink localOrigins;
    private final RemotePublishDispatcher dispatcher = new RemotePublishDispatcher();
    private final AtomicLong lastSessionId = new AtomicLong();
    /** Sessions of local subscriptions with remote leaders. */
    private final ConcurrentHashMap<Long, RemoteLeaderSession> sessions = new ConcurrentHashMap<>();

    /** Remote consumers of locally led queues. */
    private final ConcurrentHashMap<ConsumerKey, PeerConsumer> consumers = new ConcurrentHashMap<>();
    /** The scheduler for the consumers on each inter-node link, keyed by link number. */
    private final ConcurrentHashMap<Long, LinkScheduler> schedulers = new ConcurrentHashMap<>();

    /** @param localOrigins receives remote leaders' responses to local channels */
    RemoteQueueService(OriginContext context, OriginSink localOrigins) {
        this.context = context;
        this.localOrigins = localOrigins;
    }

    /** Creates a subscription's session with a remote leader. Called on the subscriber's executor. */
    RemoteLeaderSession createSession(PeerLink link, long incarnation, long epoch, OriginSubscription subscription) {
        boolean usesIds = subscription.subscriber().needsInlineIds()
                && context.store.cluster().isEnabled(Feature.MQTT_SESSIONS);
        RemoteLeaderSession session = new RemoteLeaderSession(
                link, lastSessionId.incrementAndGet(), incarnation, epoch, subscription, usesIds, this::removeSession);
        sessions.put(session.sessionId(), session);
        return session;
    }

    /** Counts the sessions with other nodes, in both directions. */
    int openSessionCount() {
        return sessions.size() + consumers.size();
    }

    void removeSession(RemoteLeaderSession session) {
        sessions.remove(session.sessionId());
    }

    @Override
    public boolean releasesCreditManually() {
        return true;
    }

    @Override
    public void onFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer in) {
        int credit = in.remaining();
        byte type = in.get();
        long session = in.getLong();
        switch (type) {
            case RemoteFrame.TO_LEADER -> {
                if (OriginMessageCodec.decode(in) instanceof OriginMessage.ToLeader message) {
                    onOriginMessage(link, credit, session, message);
                }
            }
            case RemoteFrame.TO_ORIGIN -> {
                if (OriginMessageCodec.decode(in) instanceof OriginMessage.ToOrigin message) {
                    localOrigins.sendToOrigin(session, link.executor(), message);
                }
                link.release(TrafficClass.CLIENT, credit);
            }
            case RemoteFrame.SUBSCRIBE -> subscribe(link, credit, session, in, false);
            case RemoteFrame.SUBSCRIBE_WITH_IDS -> subscribe(link, credit, session, in, true);
            default -> {
                if (type >= FIRST_LEADER_FRAME_TYPE) {
                    RemoteLeaderSession leaderSession = sessions.get(session);
                    Runnable task = decodeLeaderFrame(leaderSession, type, in);
                    if ((type == RemoteFrame.DELIVER || type == RemoteFrame.DELIVER_WITH_ID) && leaderSession != null) {
                        deliver(link, credit, leaderSession.executor(), task);
                    } else {
                        runAndRelease(link, credit, leaderSession == null ? null : leaderSession.executor(), task);
                    }
                } else {
                    dispatchToConsumer(link, credit, type, session, in);
                }
            }
        }
    }

    @Override
    public void onSharedFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer in, byte[] body, int credit) {
        byte type = in.get();
        long incarnation = in.getLong();
        if (type != RemoteFrame.TO_LEADER
                || !(OriginMessageCodec.decode(in, body) instanceof OriginMessage.Publish publish)) {
            throw new IllegalArgumentException("unexpected shared body in frame " + type);
        }
        onOriginMessage(link, credit, incarnation, publish);
    }

    private void dispatchToConsumer(PeerLink link, int credit, byte type, long session, ByteBuffer in) {
        ConsumerKey key = new ConsumerKey(link.number(), session);
        boolean isLast = type == RemoteFrame.CLOSE || type == RemoteFrame.ABORT;
        PeerConsumer consumer = isLast ? consumers.remove(key) : consumers.get(key);
        if (consumer == null) {
            link.release(TrafficClass.CLIENT, credit);
        } else {
            runAndRelease(link, credit, consumer.executor(), consumer.decodeFrame(type, in));
        }
    }

    /** Handles a remote publisher's request to publish, or to open or close its session. */
    private void onOriginMessage(PeerLink link, int credit, long incarnation, OriginMessage.ToLeader message) {
        LocalReplica replica = context.replicas.replica(incarnation);
        if (replica == null) {
            sendToOrigin(
                    link.peer(),
                    incarnation,
                    link.executor(),
                    new OriginMessage.NotLeader(message.channel(), message.epoch(), message.session()));
            link.release(TrafficClass.CLIENT, credit);
        } else {
            dispatcher.dispatch(link, credit, replica, message);
        }
    }

    /**
     * Sends a leader's response to a remote channel. Called on the queue's executor. If the response is lost, the
     * channel opens a new session and receives it again.
     */
    void sendToOrigin(NodeName node, long incarnation, SerialExecutor caller, OriginMessage.ToOrigin message) {
        PeerLink link = context.transport.link(node);
        if (link != null) {
            link.outbox(caller)
                    .forStream(incarnation)
                    .send(
                            TrafficClass.CLIENT,
                            PeerServiceId.QUEUE_CLIENTS,
                            RemoteFrame.withoutPayload(RemoteFrame.TO_ORIGIN, incarnation),
                            OriginMessageCodec.encodeHead(context.toCompatible(message)));
        }
    }

    private void subscribe(PeerLink link, int credit, long session, ByteBuffer in, boolean needsInlineIds) {
        long incarnation = in.getLong();
        long epoch = in.getLong();
        RemoteFrame.SubscribeRequest request = RemoteFrame.readSubscribeRequest(in);
        LocalReplica replica = context.replicas.replica(incarnation);
        if (replica == null) {
            link.outbox(link.executor())
                    .forStream(incarnation)
                    .send(
                            TrafficClass.CLIENT,
                            PeerServiceId.QUEUE_CLIENTS,
                            RemoteFrame.withoutPayload(RemoteFrame.NOT_LEADER, session));
            link.release(TrafficClass.CLIENT, credit);
            return;
        }
        ConsumerKey key = new ConsumerKey(link.number(), session);
        LinkScheduler scheduler = schedulers.computeIfAbsent(
                link.number(),
                number -> new LinkScheduler(() -> link.isWritable(TrafficClass.CLIENT), link::hasReserve));
        PeerConsumer consumer = new PeerConsumer(replica, epoch, link, scheduler, session, request, needsInlineIds);
        consumers.put(key, consumer);
        runAndRelease(link, credit, replica.executor(), () -> {
            if (!link.isOpen() || !consumer.open(request.claim())) {
                consumers.remove(key);
            }
        });
    }

    /**
     * Passes a delivery to its consumer. The frame's flow-control credit is withheld while this node's backlog of
     * unsent deliveries is full, which limits what arrives before the leader is paused. The wait is short: a slow
     * client's backlog is spooled to disk, or the client is disconnected within seconds.
     */
    private void deliver(PeerLink link, int credit, SerialExecutor target, Runnable task) {
        link.executor().runOn(target, () -> {
            target.run(task);
            DeliveryMemory memory = context.replicas.context().deliveryMemory();
            if (memory.isBacklogFull()) {
                memory.whenBacklogHasCapacity(
                        () -> link.executor().execute(() -> link.release(TrafficClass.CLIENT, credit)));
            } else {
                link.release(TrafficClass.CLIENT, credit);
            }
        });
    }

    /** Runs the task on the target executor, if there is one, and then returns the frame's flow-control credit. */
    private static void runAndRelease(PeerLink link, int credit, @Nullable SerialExecutor target, Runnable task) {
        if (target == null) {
            link.release(TrafficClass.CLIENT, credit);
            return;
        }
        link.executor().runOn(target, () -> {
            target.run(task);
            link.release(TrafficClass.CLIENT, credit);
        });
    }

    /**
     * Decodes a frame from a leader. Decoding happens on the link's executor, where a malformed frame closes the link.
     * The returned task runs on the subscriber's executor.
     */
    private Runnable decodeLeaderFrame(@Nullable RemoteLeaderSession session, byte type, ByteBuffer in) {
        if (session == null) {
            return () -> {};
        }
        LeaderSessionListener listener = session.listener();
        switch (type) {
            case RemoteFrame.SUBSCRIBED:
                return () -> listener.onOpened(session);
            case RemoteFrame.REFUSED:
                sessions.remove(session.sessionId());
                String reason = RemoteFrame.readString(in);
                return () -> listener.onRefused(session, reason);
            case RemoteFrame.NOT_LEADER:
                sessions.remove(session.sessionId());
                return () -> listener.onNotLeader(session);
            case RemoteFrame.DELIVER, RemoteFrame.DELIVER_WITH_ID:
                long number = in.getLong();
                MessageId id = type == RemoteFrame.DELIVER ? null : new MessageId(in.getLong(), in.getLong());
                RemoteFrame.DecodedMessage decoded = RemoteFrame.readMessage(in);
                return () -> listener.onDelivery(session, number, id, decoded.message(), decoded.isFlagged());
            case RemoteFrame.MESSAGE_ID:
                long deliveryNumber = in.getLong();
                long messageEpoch = in.getLong();
                long index = in.getLong();
                long requeueCount = in.hasRemaining() ? in.getLong() : QueueSettings.NOT_COUNTED;
                return () -> listener.onMessageId(session, deliveryNumber, messageEpoch, index, requeueCount);
            case RemoteFrame.CLAIMABLE:
                boolean isActive = in.getLong() != 0;
                return () -> listener.onClaimable(session, isActive);
            case RemoteFrame.SETTLEMENTS_DURABLE:
                return () -> listener.onSettlementsDurable(session);
            case RemoteFrame.CANCELLED:
                CancelReason cancelReason = RemoteFrame.readCancelReason(in);
                return () -> listener.onCancelled(session, cancelReason);
            case RemoteFrame.GET_RESULT:
                long requestId = in.getLong();
                long remaining = in.getLong();
                return () -> listener.onGetCompleted(session, requestId, remaining);
            default:
                throw new IllegalArgumentException("frame " + type + " from a leader");
        }
    }

    @Override
    public void onLinkDown(PeerLink link) {
        schedulers.remove(link.number());
        sessions.values().forEach(session -> {
            if (session.link().equals(link)) {
                sessions.remove(session.sessionId());
                session.executor().execute(session::onDisconnected);
            }
        });
        consumers.forEach((key, consumer) -> {
            if (key.link() == link.number()) {
                consumers.remove(key);
                consumer.executor().execute(consumer::onLinkLost);
            }
        });
    }

    @Override
    public void onWritable(PeerLink link, TrafficClass trafficClass) {
        LinkScheduler scheduler = schedulers.get(link.number());
        if (trafficClass == TrafficClass.CLIENT && scheduler != null) {
            scheduler.resumeNext();
        }
    }
}
