package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.broker.queue.Subscriber.CancelReason;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerService;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.OriginSink;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.OriginMessageCodec;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Connects publishers and consumers with leaders on other nodes. It passes each frame from the link's executor to the
 * executor of its receiver, in order, and gives the link its credit back when the receiver has handled the frame.
 * Sessions of consumers end with their link.
 */
final class RemoteQueueService implements PeerService, PeerListener {
    private static final byte FIRST_FROM_LEADER = 32;

    private record ConsumerKey(long link, long session) {}

    private final OriginContext context;
    private final OriginSink localOrigins;
    private final RemotePublishDispatcher publishes = new RemotePublishDispatcher();
    private final AtomicLong sessionNumbers = new AtomicLong();
    /** The sessions of this node's subscriptions with leaders on other nodes. */
    private final ConcurrentHashMap<Long, RemoteLeaderSession> sessions = new ConcurrentHashMap<>();

    /** The consumers of other nodes at leaders on this node. */
    private final ConcurrentHashMap<ConsumerKey, PeerConsumer> consumers = new ConcurrentHashMap<>();
    /** By link number. */
    private final ConcurrentHashMap<Long, LinkScheduler> schedulers = new ConcurrentHashMap<>();

    /** @param localOrigins takes the answers of leaders on other nodes to channels of this node */
    RemoteQueueService(OriginContext context, OriginSink localOrigins) {
        this.context = context;
        this.localOrigins = localOrigins;
    }

    /** Makes the session of a subscription with a leader on another node. Called on the subscriber's executor. */
    RemoteLeaderSession session(PeerLink link, long incarnation, long epoch, OriginSubscription subscription) {
        RemoteLeaderSession made = new RemoteLeaderSession(
                link, sessionNumbers.incrementAndGet(), incarnation, epoch, subscription, this::forget);
        sessions.put(made.number(), made);
        return made;
    }

    /** Counts the sessions with other nodes, in both directions. */
    int openCount() {
        return sessions.size() + consumers.size();
    }

    void forget(RemoteLeaderSession ended) {
        sessions.remove(ended.number());
    }

    @Override
    public boolean releasesItself() {
        return true;
    }

    @Override
    public void received(PeerLink link, TrafficClass trafficClass, ByteBuffer in) {
        int bytes = in.remaining();
        byte type = in.get();
        long session = in.getLong();
        switch (type) {
            case RemoteFrame.TO_LEADER -> {
                if (OriginMessageCodec.decode(in) instanceof OriginMessage.ToLeader message) {
                    fromOrigin(link, bytes, session, message);
                }
            }
            case RemoteFrame.TO_ORIGIN -> {
                if (OriginMessageCodec.decode(in) instanceof OriginMessage.ToOrigin message) {
                    localOrigins.toOrigin(session, link.executor(), message);
                }
                link.release(TrafficClass.CLIENT, bytes);
            }
            case RemoteFrame.SUBSCRIBE -> subscribe(link, bytes, session, in);
            default -> {
                if (type >= FIRST_FROM_LEADER) {
                    RemoteLeaderSession found = sessions.get(session);
                    Runnable task = fromLeader(found, type, in);
                    if (type == RemoteFrame.DELIVER && found != null) {
                        deliver(link, bytes, found.executor(), task);
                    } else {
                        handOver(link, bytes, found == null ? null : found.executor(), task);
                    }
                } else {
                    toConsumer(link, bytes, type, session, in);
                }
            }
        }
    }

    @Override
    public void onSharedFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer in, byte[] body, int bytes) {
        byte type = in.get();
        long incarnation = in.getLong();
        if (type != RemoteFrame.TO_LEADER
                || !(OriginMessageCodec.decode(in, body) instanceof OriginMessage.Publish publish)) {
            throw new IllegalArgumentException("unexpected shared body in frame " + type);
        }
        fromOrigin(link, bytes, incarnation, publish);
    }

    private void toConsumer(PeerLink link, int bytes, byte type, long session, ByteBuffer in) {
        ConsumerKey key = new ConsumerKey(link.number(), session);
        PeerConsumer consumer = type == RemoteFrame.CLOSE ? consumers.remove(key) : consumers.get(key);
        if (consumer == null) {
            link.release(TrafficClass.CLIENT, bytes);
        } else {
            handOver(link, bytes, consumer.executor(), consumer.received(type, in));
        }
    }

    /** A publisher of another node publishes, or opens or closes its session. */
    private void fromOrigin(PeerLink link, int bytes, long incarnation, OriginMessage.ToLeader message) {
        LocalReplica replica = context.replicas.replica(incarnation);
        if (replica == null) {
            toOrigin(
                    link.peer(),
                    incarnation,
                    link.executor(),
                    new OriginMessage.NotLeader(message.channel(), message.epoch(), message.session()));
            link.release(TrafficClass.CLIENT, bytes);
        } else {
            publishes.dispatch(link, bytes, replica, message);
        }
    }

    /**
     * Sends the answer of a leader to a channel of another node. Called on the queue's executor. If the answer is lost,
     * the channel opens a new session and gets it again.
     */
    void toOrigin(NodeName node, long incarnation, SerialExecutor from, OriginMessage.ToOrigin message) {
        PeerLink link = context.transport.link(node);
        if (link != null) {
            link.outbox(from)
                    .send(
                            TrafficClass.CLIENT,
                            PeerServiceId.QUEUE_CLIENTS,
                            RemoteFrame.plain(RemoteFrame.TO_ORIGIN, incarnation),
                            OriginMessageCodec.encodeHead(message));
        }
    }

    private void subscribe(PeerLink link, int bytes, long session, ByteBuffer in) {
        long incarnation = in.getLong();
        long epoch = in.getLong();
        RemoteFrame.SubscribeRequest asked = RemoteFrame.asked(in);
        LocalReplica replica = context.replicas.replica(incarnation);
        if (replica == null) {
            link.outbox(link.executor())
                    .send(
                            TrafficClass.CLIENT,
                            PeerServiceId.QUEUE_CLIENTS,
                            RemoteFrame.plain(RemoteFrame.NOT_LEADER, session));
            link.release(TrafficClass.CLIENT, bytes);
            return;
        }
        ConsumerKey key = new ConsumerKey(link.number(), session);
        LinkScheduler scheduler = schedulers.computeIfAbsent(
                link.number(), number -> new LinkScheduler(() -> link.isWritable(TrafficClass.CLIENT)));
        PeerConsumer consumer = new PeerConsumer(replica, epoch, link, scheduler, session, asked);
        consumers.put(key, consumer);
        handOver(link, bytes, replica.executor(), () -> {
            if (!link.isOpen() || !consumer.open()) {
                consumers.remove(key);
            }
        });
    }

    /**
     * Passes a delivery on. Its credit returns only when the send backlog of this node has capacity, which bounds what arrives
     * before a leader is told to pause. A client that blocks this moves its backlog to disk, or is disconnected within seconds.
     */
    private void deliver(PeerLink link, int bytes, SerialExecutor to, Runnable task) {
        run(link, to, () -> {
            to.run(task);
            DeliveryMemory memory = context.replicas.deliveryMemory();
            if (memory.isBacklogFull()) {
                memory.whenBacklogHasCapacity(
                        () -> link.executor().execute(() -> link.release(TrafficClass.CLIENT, bytes)));
            } else {
                link.release(TrafficClass.CLIENT, bytes);
            }
        });
    }

    private static void run(PeerLink link, SerialExecutor to, Runnable task) {
        if (link.executor() == to.loop()) {
            task.run();
        } else {
            link.executor().handOver(to, task);
        }
    }

    /** Runs the task on an executor, then gives the credit for its frame back. @param to null: there is no receiver */
    private static void handOver(PeerLink link, int bytes, @Nullable SerialExecutor to, Runnable task) {
        if (to == null) {
            link.release(TrafficClass.CLIENT, bytes);
            return;
        }
        run(link, to, () -> {
            to.run(task);
            link.release(TrafficClass.CLIENT, bytes);
        });
    }

    /**
     * Reads a frame of a leader. It is read now, on the link's executor, where a broken frame closes the link; the
     * returned task runs on the subscriber's executor.
     */
    private Runnable fromLeader(@Nullable RemoteLeaderSession session, byte type, ByteBuffer in) {
        if (session == null) {
            return () -> {};
        }
        LeaderSessionListener listener = session.listener();
        switch (type) {
            case RemoteFrame.SUBSCRIBED:
                return () -> listener.opened(session);
            case RemoteFrame.REFUSED:
                sessions.remove(session.number());
                String reason = RemoteFrame.text(in);
                return () -> listener.refused(session, reason);
            case RemoteFrame.NOT_LEADER:
                sessions.remove(session.number());
                return () -> listener.notLeader(session);
            case RemoteFrame.DELIVER:
                long number = in.getLong();
                RemoteFrame.DecodedMessage carried = RemoteFrame.message(in);
                return () -> listener.delivered(session, number, carried.message(), carried.isFlagged());
            case RemoteFrame.IDENTIFIED:
                long delivery = in.getLong();
                long messageEpoch = in.getLong();
                long index = in.getLong();
                return () -> listener.identified(session, delivery, messageEpoch, index);
            case RemoteFrame.CANCELLED:
                CancelReason why = RemoteFrame.reason(in);
                return () -> listener.cancelled(session, why);
            case RemoteFrame.GOT:
                long request = in.getLong();
                long remaining = in.getLong();
                return () -> listener.got(session, request, remaining);
            default:
                throw new IllegalArgumentException("frame " + type + " from a leader");
        }
    }

    @Override
    public void linkDown(PeerLink link) {
        schedulers.remove(link.number());
        sessions.values().forEach(session -> {
            if (session.link().equals(link)) {
                sessions.remove(session.number());
                session.executor().execute(session::disconnected);
            }
        });
        consumers.forEach((key, consumer) -> {
            if (key.link() == link.number()) {
                consumers.remove(key);
                consumer.executor().execute(consumer::lost);
            }
        });
    }

    @Override
    public void writable(PeerLink link, TrafficClass trafficClass) {
        LinkScheduler scheduler = schedulers.get(link.number());
        if (trafficClass == TrafficClass.CLIENT && scheduler != null) {
            scheduler.resumeNext();
        }
    }
}
