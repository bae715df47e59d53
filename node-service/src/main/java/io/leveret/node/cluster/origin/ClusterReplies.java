package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.Message;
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
 * Brings the answers to requests (direct reply-to) to the requester's channel, on any node.
 *
 * <pre>
 * responder's node                    requester's node
 *   reply(number, key, message) ──►   the channel, if it is still open
 *   is it open? (number, key)   ──►   1 or 0
 * </pre>
 *
 * While a link has no credit, answers wait in order. Their bound is the window of unanswered publishes of the
 * connection that published them. When a link ends, its waiting answers are dropped.
 */
public final class ClusterReplies implements ReplyRoutes, PeerService, PeerListener {
    private static final long QUESTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final LocalReplies local;
    private final ClusterQueueDirectory directory;
    private final PeerTransport transport;
    private final PeerRequests questions;
    private final ConcurrentMap<Route, ArrayDeque<PendingReply>> waiting = new ConcurrentHashMap<>();

    /**
     * Makes the object and registers it with the transport.
     *
     * @param executor where questions to other nodes are asked
     */
    public static ClusterReplies register(
            ClusterQueueDirectory directory, PeerTransport transport, SerialExecutor executor, Randomness randomness) {
        ClusterReplies replies = new ClusterReplies(directory, transport, executor, randomness);
        transport.register(PeerServiceId.REPLIES, replies);
        transport.listen(replies);
        return replies;
    }

    private ClusterReplies(
            ClusterQueueDirectory directory, PeerTransport transport, SerialExecutor executor, Randomness randomness) {
        this.directory = directory;
        this.transport = transport;
        this.local = new LocalReplies(randomness, directory::selfNumber);
        this.questions = PeerRequests.register(
                transport,
                PeerServiceId.REPLY_CHANNELS,
                executor,
                (asker, question) -> CompletableFuture.completedFuture(asked(question)));
    }

    /** One executor's way through one link. Only this executor uses the queue of waiting answers. */
    private record Route(PeerLink link, SerialExecutor from) {}

    private record PendingReply(Publisher publisher, long number, ReplyAddress to, Message message) {}

    @Override
    public ReplyAddress open(ReplyConsumer consumer) {
        return local.open(consumer);
    }

    @Override
    public void close(ReplyAddress address) {
        local.close(address);
    }

    private boolean isHere(ReplyAddress address) {
        return address.node() == directory.selfNumber();
    }

    @Override
    public void deliver(Publisher publisher, long number, ReplyAddress to, Message message) {
        if (isHere(to)) {
            local.deliver(publisher, number, to, message);
            return;
        }
        NodeName node = directory.nameOf(to.node());
        PeerLink link = node == null ? null : transport.link(node);
        if (link == null) {
            publisher.answered(number, true);
            return;
        }
        Route route = new Route(link, publisher.executor());
        PendingReply reply = new PendingReply(publisher, number, to, message);
        if (link.isWritable(TrafficClass.CLIENT) && !waiting.containsKey(route)) {
            send(route, reply);
        } else {
            waiting.computeIfAbsent(route, key -> new ArrayDeque<>()).add(reply);
            // The link may have got credit, or ended, before the answer was added.
            drain(route);
        }
    }

    private static void send(Route route, PendingReply reply) {
        Message message = reply.message();
        route.link()
                .outbox(route.from())
                .send(
                        TrafficClass.CLIENT,
                        PeerServiceId.REPLIES,
                        RemoteFrame.replyHead(reply.to(), message),
                        ByteBuffer.wrap(message.header()),
                        ByteBuffer.wrap(message.body()));
        reply.publisher().answered(reply.number(), true);
    }

    /** Sends what the link has credit for. On the route's executor. */
    private void drain(Route route) {
        ArrayDeque<PendingReply> queue = waiting.get(route);
        if (queue == null) {
            return;
        }
        while (!queue.isEmpty()) {
            if (!route.link().isOpen()) {
                PendingReply dropped = queue.remove();
                dropped.publisher().answered(dropped.number(), true);
            } else if (route.link().isWritable(TrafficClass.CLIENT)) {
                send(route, queue.remove());
            } else {
                return;
            }
        }
        waiting.remove(route);
    }

    private void drainAll(PeerLink link) {
        waiting.keySet().stream()
                .filter(route -> route.link().equals(link))
                .forEach(route -> route.from().execute(() -> drain(route)));
    }

    @Override
    public void writable(PeerLink link, TrafficClass trafficClass) {
        if (trafficClass == TrafficClass.CLIENT) {
            drainAll(link);
        }
    }

    @Override
    public void linkDown(PeerLink link) {
        drainAll(link);
    }

    @Override
    public boolean releasesItself() {
        return true;
    }

    @Override
    public void received(PeerLink link, TrafficClass trafficClass, ByteBuffer in) {
        int bytes = in.remaining();
        ReplyConsumer consumer = local.find(RemoteFrame.replyAddress(directory.selfNumber(), in));
        if (consumer == null) {
            link.release(trafficClass, bytes);
            return;
        }
        Message message = RemoteFrame.message(in).message();
        link.executor().handOver(consumer.executor(), () -> {
            consumer.deliver(message);
            link.release(trafficClass, bytes);
        });
    }

    @Override
    public CompletionStage<Boolean> isOpen(ReplyAddress address) {
        if (isHere(address)) {
            return local.isOpen(address);
        }
        @Nullable NodeName node = directory.nameOf(address.node());
        return node == null
                ? CompletableFuture.completedFuture(false)
                : questions
                        .ask(node, RemoteFrame.replyQuestion(address), QUESTION_NANOS_MAX)
                        .thenApply(answer -> answer instanceof PeerResponse.Success answered
                                && answered.payload().get() == 1);
    }

    private ByteBuffer asked(ByteBuffer question) {
        boolean isThere = local.find(RemoteFrame.replyAddress(directory.selfNumber(), question)) != null;
        return ByteBuffer.allocate(1).put((byte) (isThere ? 1 : 0)).flip();
    }
}
