package io.leveret.node.cluster.origin;

import io.leveret.model.QueueName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.context.NodeNumbers;
import io.leveret.node.cluster.replication.core.ChannelKey;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Manages the {@link PublisherOrigin}s of all local channels that publish to one queue, and connects them to its
 * leader. Thread-safe. Each of them is owned by its publisher's executor.
 */
final class PublisherOrigins implements PublisherOrigin.Owner {
    /** Poll interval while the local replica is still opening after a metadata change. */
    private static final long REPLICA_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueRoute route;
    private final OriginContext context;
    private final ConcurrentHashMap<Publisher, PublisherOrigin> byPublisher = new ConcurrentHashMap<>();
    /** Keyed by channel number. Includes closed channels that still have pending publishes. */
    private final ConcurrentHashMap<Long, PublisherOrigin> byChannel = new ConcurrentHashMap<>();

    /** Set after a second without a response from the leader. Cleared by a response or a leader or link change. */
    private volatile boolean isLeaderUnresponsive;

    PublisherOrigins(QueueRoute route, OriginContext context) {
        this.route = route;
        this.context = context;
    }

    void publish(Publisher publisher, long number, Message message) {
        PublisherOrigin origin = getOrOpen(publisher);
        if ((route.leader().isLost() || route.wasDeletedAsEmpty()) && publisher.deadLetterSource() == null) {
            publisher.onPublishResult(number, route.isDeleted() ? PublishOutcome.DELETED : PublishOutcome.UNAVAILABLE);
        } else {
            origin.publish(number, context.toCompatible(message), false);
        }
    }

    void republish(Publisher publisher, long number, Message message) {
        getOrOpen(publisher).publish(number, context.toCompatible(message), true);
    }

    void settle(Publisher publisher, long number, IdRangeSet ids) {
        PublisherOrigin origin = getOrOpen(publisher);
        if (route.leader().isLost()) {
            publisher.onPublishResult(number, PublishOutcome.UNAVAILABLE);
        } else {
            origin.settle(number, ids);
        }
    }

    void onDeadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters) {
        PublisherOrigin origin = byPublisher.get(publisher);
        if (origin != null) {
            origin.onDeadLettersSettled(floor, deadLetters);
        }
    }

    void onPublisherClosed(Publisher publisher) {
        PublisherOrigin origin = byPublisher.get(publisher);
        if (origin != null) {
            origin.close();
        }
    }

    private PublisherOrigin getOrOpen(Publisher publisher) {
        PublisherOrigin origin = byPublisher.get(publisher);
        return origin == null ? open(publisher) : origin;
    }

    private PublisherOrigin open(Publisher publisher) {
        long number = context.nextChannelNumber() | ChannelKey.flagsOf(publisher);
        ChannelKey channel = new ChannelKey(context.localNodeNumber(), context.boot(), number);
        PublisherOrigin origin = new PublisherOrigin(route.incarnation(), publisher, channel, context, this);
        byPublisher.put(publisher, origin);
        byChannel.put(channel.channel(), origin);
        connect(origin);
        return origin;
    }

    boolean isStalled() {
        return isLeaderUnresponsive || route.leader().node() == null;
    }

    @Override
    public QueueName queue() {
        return route.name();
    }

    @Override
    public void onStalled() {
        isLeaderUnresponsive = true;
    }

    @Override
    public void onClosed(PublisherOrigin origin) {
        byPublisher.remove(origin.publisher(), origin);
    }

    @Override
    public void onFinished(PublisherOrigin origin) {
        byChannel.remove(origin.channel().channel(), origin);
    }

    boolean isEmpty() {
        return byChannel.isEmpty();
    }

    void connect() {
        isLeaderUnresponsive = false;
        byChannel.values().forEach(origin -> origin.executor().execute(() -> connect(origin)));
    }

    void onQueueDeleted() {
        byChannel.values().forEach(origin -> origin.executor().execute(() -> connect(origin)));
    }

    private void connect(PublisherOrigin origin) {
        LeaderAndEpoch leader = route.leader();
        if (route.isDeleted()) {
            if (route.wasDeletedAsEmpty()) {
                origin.nackAll();
            }
            origin.onQueueDeleted();
        } else if (leader.isLost()) {
            origin.nackAll();
        } else if (leader.node() == null) {
            origin.disconnect();
        } else if (leader.node().equals(context.self())) {
            connectLocal(origin, leader.epoch());
        } else {
            PeerLink link = context.transport.link(leader.node());
            int nodeNumber = context.nodeNumber(leader.node());
            if (link == null || nodeNumber == NodeNumbers.UNKNOWN) {
                origin.disconnect();
            } else {
                origin.connectRemote(link, nodeNumber, leader.epoch());
            }
        }
    }

    private void connectLocal(PublisherOrigin origin, long epoch) {
        LocalReplica replica = context.replicas.replica(route.incarnation());
        if (replica != null) {
            origin.connectLocal(replica, context.localNodeNumber(), epoch);
            return;
        }
        origin.disconnect();
        if (!origin.isFinished()) {
            origin.executor().schedule(() -> connect(origin), REPLICA_POLL_NANOS);
        }
    }

    /** Routes a leader's response to the local channel that it is addressed to. */
    void onLeaderMessage(SerialExecutor caller, OriginMessage.ToOrigin message) {
        if (isLeaderUnresponsive && message instanceof OriginMessage.PublishResult) {
            isLeaderUnresponsive = false;
        }
        PublisherOrigin origin = byChannel.get(message.channel().channel());
        if (origin == null) {
            return;
        }
        caller.runOn(origin.executor(), () -> origin.onLeaderMessage(message));
    }
}
