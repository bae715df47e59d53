package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.vhost.LocalReplies;
import io.leveret.node.broker.vhost.ReplyAddress;
import io.leveret.node.broker.vhost.ReplyConsumer;
import io.leveret.node.broker.vhost.ReplyRoutes;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerService;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.peer.Reserve;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Routes direct reply-to messages to the requester's channel, on any node.
 *
 * <pre>
 * responder's node                    requester's node
 *   reply(number, key, message) ──►   the channel, if it is still open
 *   is it open? (number, key)   ──►   1 or 0
 * </pre>
 *
 * While an inter-node link has no flow-control credit, replies use its reserves, and are then queued in order.
 * Their number is limited by the publishing connection's limit on unconfirmed publishes. When a link closes, its queued
 * replies are dropped.
 */
public final class ClusterReplies implements ReplyRoutes, PeerService, PeerListener {
    private static final long QUERY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LocalReplies localReplies;
    private final OriginContext context;
    private final PeerTransport transport;
    private final PeerRequests requests;
    private final ConcurrentMap<Route, ArrayDeque<PendingReply>> pending = new ConcurrentHashMap<>();

    /** Creates an instance and registers it with the transport. The executor runs the requests to other nodes. */
    public static ClusterReplies register(
            ClusterQueueDirectory directory, PeerTransport transport, SerialExecutor executor, Randomness random) {
        ClusterReplies replies = new ClusterReplies(directory, transport, executor, random);
        transport.register(PeerServiceId.REPLIES, replies);
        transport.addListener(replies);
        return replies;
    }

    private ClusterReplies(
            ClusterQueueDirectory directory, PeerTransport transport, SerialExecutor executor, Randomness random) {
        this.context = directory.context;
        this.transport = transport;
        this.localReplies = new LocalReplies(random, context::localNodeNumber);
        this.requests = PeerRequests.register(
                transport,
                PeerServiceId.REPLY_CHANNELS,
                executor,
                (peer, request) -> CompletableFuture.completedFuture(handleIsOpenQuery(request)));
    }

    /** An inter-node link and an executor that sends over it. Only that executor accesses their pending replies. */
    private record Route(PeerLink link, SerialExecutor executor) {}

    private record PendingReply(Publisher publisher, long number, ReplyAddress to, Message message) {}

    @Override
    public ReplyAddress open(ReplyConsumer consumer) {
        return localReplies.open(consumer);
    }

    @Override
    public void close(ReplyAddress address) {
        localReplies.close(address);
    }

    private boolean isLocal(ReplyAddress address) {
        return address.node() == context.localNodeNumber();
    }

    @Override
    public void deliver(Publisher publisher, long number, ReplyAddress to, Message message) {
        if (isLocal(to)) {
            localReplies.deliver(publisher, number, to, message);
            return;
        }
        NodeName node = context.nodeName(to.node());
        PeerLink link = node == null ? null : transport.link(node);
        if (link == null) {
            publisher.onPublishResult(number, PublishOutcome.CONFIRMED);
            return;
        }
        Route route = new Route(link, publisher.executor());
        PendingReply reply = new PendingReply(publisher, number, to, message);
        if (!pending.containsKey(route) && tryAdmit(link, message)) {
            send(route, reply);
        } else {
            pending.computeIfAbsent(route, key -> new ArrayDeque<>()).add(reply);
            // The link may have become writable, or closed, before the reply was queued.
            drain(route);
        }
    }

    /** Returns whether the message may be sent now. If the link is full, charges it to a reserve. */
    private static boolean tryAdmit(PeerLink link, Message message) {
        if (link.isWritable(TrafficClass.CLIENT)) {
            return true;
        }
        Reserve reserve = Reserve.of(message.memoryBytes() <= PeerConsumer.MAX_SPARSE_BYTES);
        boolean hasReserve = link.hasReserve(reserve);
        if (hasReserve) {
            link.useReserve(reserve, message.memoryBytes());
        }
        return hasReserve;
    }

    private static void send(Route route, PendingReply reply) {
        Message message = reply.message();
        route.link()
                .outbox(route.executor())
                .send(
                        TrafficClass.CLIENT,
                        PeerServiceId.REPLIES,
                        RemoteFrame.replyHead(reply.to(), message),
                        ByteBuffer.wrap(message.header()),
                        ByteBuffer.wrap(message.body()));
        reply.publisher().onPublishResult(reply.number(), PublishOutcome.CONFIRMED);
    }

    /** Sends pending replies while the link is writable, or drops them if it closed. Runs on the route's executor. */
    private void drain(Route route) {
        ArrayDeque<PendingReply> queue = pending.get(route);
        if (queue == null) {
            return;
        }
        while (!queue.isEmpty()) {
            if (!route.link().isOpen()) {
                PendingReply dropped = queue.remove();
                dropped.publisher().onPublishResult(dropped.number(), PublishOutcome.CONFIRMED);
            } else if (tryAdmit(route.link(), queue.element().message())) {
                send(route, queue.remove());
            } else {
                return;
            }
        }
        pending.remove(route);
    }

    private void drainAll(PeerLink link) {
        pending.keySet().stream()
                .filter(route -> route.link().equals(link))
                .forEach(route -> route.executor().execute(() -> drain(route)));
    }

    @Override
    public void onWritable(PeerLink link, TrafficClass trafficClass) {
        if (trafficClass == TrafficClass.CLIENT) {
            drainAll(link);
        }
    }

    @Override
    public void onLinkDown(PeerLink link) {
        drainAll(link);
    }

    @Override
    public boolean releasesCreditManually() {
        return true;
    }

    @Override
    public void onFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer in) {
        int bytes = in.remaining();
        ReplyConsumer consumer = localReplies.find(RemoteFrame.readReplyAddress(context.localNodeNumber(), in));
        if (consumer == null) {
            link.release(trafficClass, bytes);
            return;
        }
        Message message = RemoteFrame.readMessage(in).message();
        link.executor().handOver(consumer.executor(), () -> {
            consumer.deliver(message);
            link.release(trafficClass, bytes);
        });
    }

    @Override
    public CompletionStage<Boolean> isOpen(ReplyAddress address) {
        if (isLocal(address)) {
            return localReplies.isOpen(address);
        }
        @Nullable NodeName node = context.nodeName(address.node());
        return node == null
                ? CompletableFuture.completedFuture(false)
                : requests.request(node, RemoteFrame.replyChannelQuery(address), QUERY_TIMEOUT_NANOS)
                        .thenApply(response -> response instanceof PeerResponse.Success success
                                && success.payload().get() == 1);
    }

    private ByteBuffer handleIsOpenQuery(ByteBuffer request) {
        boolean isOpen = localReplies.find(RemoteFrame.readReplyAddress(context.localNodeNumber(), request)) != null;
        return ByteBuffer.allocate(1).put((byte) (isOpen ? 1 : 0)).flip();
    }
}
