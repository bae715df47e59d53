package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.NodeNumbers;
import io.leveret.node.cluster.replication.core.ChannelKey;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The origins of all channels of this node that publish to one queue, and their connections to its leader. Any thread
 * may call; each origin belongs to the executor of its publisher.
 */
final class PublisherOrigins implements PublisherOrigin.Owner {
    /** The metadata has just been applied, and the local replica is still being opened. */
    private static final long REPLICA_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueRoute queue;
    private final OriginContext context;
    private final ConcurrentHashMap<Publisher, PublisherOrigin> byPublisher = new ConcurrentHashMap<>();
    /** Also the origins of closed channels whose publishes are not answered yet. */
    private final ConcurrentHashMap<Long, PublisherOrigin> byChannel = new ConcurrentHashMap<>();

    /** From a tick without a response until the next response, leader or link. */
    private volatile boolean isSilent;

    PublisherOrigins(QueueRoute queue, OriginContext context) {
        this.queue = queue;
        this.context = context;
    }

    void publish(Publisher publisher, long number, Message message) {
        PublisherOrigin origin = origin(publisher);
        if (queue.lead().isLost() && publisher.deadLetterSource() == null) {
            publisher.answered(number, false);
        } else {
            origin.publish(number, message, false);
        }
    }

    void publishAgain(Publisher publisher, long number, Message message) {
        origin(publisher).publish(number, message, true);
    }

    void settle(Publisher publisher, long number, IdRangeSet ids) {
        PublisherOrigin origin = origin(publisher);
        if (queue.lead().isLost()) {
            publisher.answered(number, false);
        } else {
            origin.settle(number, ids);
        }
    }

    void deadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters) {
        PublisherOrigin origin = byPublisher.get(publisher);
        if (origin != null) {
            origin.deadLettersSettled(floor, deadLetters);
        }
    }

    void closed(Publisher publisher) {
        PublisherOrigin origin = byPublisher.get(publisher);
        if (origin != null) {
            origin.close();
        }
    }

    private PublisherOrigin origin(Publisher publisher) {
        PublisherOrigin origin = byPublisher.get(publisher);
        return origin == null ? open(publisher) : origin;
    }

    private PublisherOrigin open(Publisher publisher) {
        ChannelKey channel = new ChannelKey(context.selfNumber(), context.boot(), context.nextChannel());
        PublisherOrigin origin = new PublisherOrigin(queue.incarnation(), publisher, channel, context, this);
        byPublisher.put(publisher, origin);
        byChannel.put(channel.channel(), origin);
        connect(origin);
        return origin;
    }

    boolean isStalled() {
        return isSilent || queue.lead().node() == null;
    }

    @Override
    public void onStalled() {
        isSilent = true;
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

    /** Connects all origins to the current leader. */
    void connect() {
        isSilent = false;
        byChannel.values().forEach(each -> each.executor().execute(() -> connect(each)));
    }

    /** The queue is deleted. */
    void queueDeleted() {
        byChannel.values().forEach(each -> each.executor().execute(each::queueDeleted));
    }

    private void connect(PublisherOrigin origin) {
        LeaderAndEpoch lead = queue.lead();
        if (queue.isDeleted()) {
            origin.queueDeleted();
        } else if (lead.isLost()) {
            origin.refuseAll();
        } else if (lead.node() == null) {
            origin.leadNowhere();
        } else if (lead.node().equals(context.self())) {
            connectHere(origin, lead.epoch());
        } else {
            PeerLink link = context.transport.link(lead.node());
            int number = context.number(lead.node());
            if (link == null || number == NodeNumbers.UNKNOWN) {
                origin.leadNowhere();
            } else {
                origin.leadThere(link, number, lead.epoch());
            }
        }
    }

    private void connectHere(PublisherOrigin origin, long epoch) {
        LocalReplica replica = context.replicas.replica(queue.incarnation());
        if (replica != null) {
            origin.leadHere(replica, context.selfNumber(), epoch);
            return;
        }
        origin.leadNowhere();
        if (!origin.isFinished()) {
            origin.executor().schedule(() -> connect(origin), REPLICA_NANOS);
        }
    }

    /** A leader answers a channel of this node. @param from the calling executor */
    void received(SerialExecutor from, OriginMessage.ToOrigin message) {
        if (isSilent && message instanceof OriginMessage.PublishResult) {
            isSilent = false;
        }
        PublisherOrigin origin = byChannel.get(message.channel().channel());
        if (origin == null) {
            return;
        }
        if (from.loop() == origin.executor().loop()) {
            origin.executor().run(() -> origin.received(message));
        } else {
            from.handOver(origin.executor(), () -> origin.received(message));
        }
    }
}
