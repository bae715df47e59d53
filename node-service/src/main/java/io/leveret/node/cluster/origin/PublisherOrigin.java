package io.leveret.node.cluster.origin;

import io.leveret.model.Backoff;
import io.leveret.model.QueueName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerOutbox;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.core.ChannelKey;
import io.leveret.node.cluster.replication.core.OriginCore;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.OriginMessageCodec;
import io.leveret.node.cluster.replication.core.OriginOutput;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends one channel's publishes to one queue. Wraps an {@link OriginCore} with a clock and a connection to the leader,
 * which may be on the same executor, another executor or another node. Owned by the channel's executor.
 *
 * <p>An instance that is evicted from the {@link OriginCache} closes once it is idle, which also frees its state on all
 * replicas. The leader sees this as a channel close. Instances that publish dead letters bypass the cache, because they
 * must stay open to report settled dead letters.
 */
final class PublisherOrigin extends OriginCache.Entry implements OriginOutput {
    /** Heap usage of an idle instance, including its state at the leader. Measured with a class histogram. */
    private static final int BASE_BYTES = 760;
    /** Heap usage per pending publish in the retry and deduplication ring buffers, which never shrink. */
    private static final int SLOT_BYTES = 52;
    /** How often the publish deadline is checked. */
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * Backoff after a "not leader" response, so that the new leader's metadata can reach both nodes. It grows because a
     * leader may refuse for a while, and each retry resends all unconfirmed publishes.
     */
    private static final Backoff BACKOFF_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(20), TimeUnit.MILLISECONDS.toNanos(320));

    /** Manages all {@link PublisherOrigin}s of one queue. Called on the publisher's executor. */
    interface Owner {
        QueueName queue();

        /** Called when publishes are pending, and the leader has not responded for a whole timer interval. */
        void onStalled();

        /** Called when the given instance closes. Its publisher needs a new one for further publishes. */
        void onClosed(PublisherOrigin origin);

        /** Called once, when the given instance has nothing left to send and no response to wait for. */
        void onFinished(PublisherOrigin origin);
    }

    private final long incarnation;
    private final OriginContext context;
    private final Owner owner;
    private final Publisher publisher;
    private final SerialExecutor executor;
    private final ChannelKey channel;
    private final OriginCore core;
    private @Nullable PeerOutbox outbox;
    private @Nullable LocalReplica replica;
    private long nowNanos;
    private @Nullable Cancellable timer;
    private int chargedSlots;
    private boolean hasResponseSinceTick;
    private boolean isEvicted;
    private boolean isRetrying;
    private long retries;
    private boolean isClosed;
    private boolean isFinished;

    PublisherOrigin(long incarnation, Publisher publisher, ChannelKey channel, OriginContext context, Owner owner) {
        this.incarnation = incarnation;
        this.context = context;
        this.owner = owner;
        this.publisher = publisher;
        this.executor = publisher.executor();
        this.channel = channel;
        DeadLetterSource source = publisher.deadLetterSource();
        this.core = source == null
                ? new OriginCore(channel, context.publishDeadlineNanos, this)
                : new OriginCore(channel, source, this);
    }

    Publisher publisher() {
        return publisher;
    }

    SerialExecutor executor() {
        return executor;
    }

    ChannelKey channel() {
        return channel;
    }

    /** Whether this instance is closed and done: no publish is pending, and nothing is left to send to the leader. */
    boolean isFinished() {
        return isFinished;
    }

    void publish(long number, Message message, boolean isResent) {
        prepareToSend();
        core.publish(number, message, isResent, publisher.mayLinger() && context.isLingerEnabled(), nowNanos);
    }

    void settle(long number, IdRangeSet ids) {
        prepareToSend();
        core.settle(number, ids, nowNanos);
    }

    private void prepareToSend() {
        if (timer == null) {
            startTicking();
        }
        if (core.pendingCount() >= chargedSlots) {
            chargedSlots = Math.max(1, 2 * chargedSlots);
            if (!isEvicted && publisher.deadLetterSource() == null) {
                isEvicted = !context.originCache.put(this, BASE_BYTES + chargedSlots * SLOT_BYTES);
            }
        }
    }

    private void startTicking() {
        nowNanos = context.clock.nanoTime();
        hasResponseSinceTick = false;
        timer = executor.schedule(this::tick, TICK_NANOS);
    }

    private void tick() {
        nowNanos = context.clock.nanoTime();
        if (core.pendingCount() > 0 && !hasResponseSinceTick) {
            owner.onStalled();
            publisher.onQueueStalled();
        }
        core.tick(nowNanos);
        timer = null;
        if (!isFinished && (core.pendingCount() > 0 || isClosed)) {
            startTicking();
        } else {
            closeIfEvicted();
        }
    }

    @Override
    void onEvicted() {
        executor.execute(() -> {
            isEvicted = true;
            closeIfEvicted();
        });
    }

    private void closeIfEvicted() {
        if (isEvicted && !isClosed && core.pendingCount() == 0) {
            close();
        }
    }

    void connectLocal(LocalReplica leaderReplica, int localNode, long epoch) {
        replica = leaderReplica;
        outbox = null;
        retries = 0;
        core.updateLeader(localNode, epoch, 0);
    }

    void connectRemote(PeerLink link, int leaderNode, long epoch) {
        replica = null;
        outbox = link.outbox(executor).forStream(incarnation);
        retries = 0;
        core.updateLeader(leaderNode, epoch, link.number());
    }

    /** Disconnects from the leader. Publishes are retained until a leader is reachable. */
    void disconnect() {
        replica = null;
        outbox = null;
        core.updateLeader(ReplicaSet.NO_NODE, 0, 0);
    }

    /** Nacks all pending publishes, because no leader is expected soon. Dead letters keep waiting. */
    void nackAll() {
        disconnect();
        if (publisher.deadLetterSource() != null) {
            return;
        }
        nowNanos = context.clock.nanoTime();
        core.tick(nowNanos + context.publishDeadlineNanos);
    }

    void onLeaderMessage(OriginMessage.ToOrigin message) {
        core.onMessage(message);
        if (message instanceof OriginMessage.PublishResult) {
            hasResponseSinceTick = true;
            if (isEvicted && !isClosed && core.pendingCount() == 0) {
                // Deferred to avoid re-entering OriginCore, because a local leader may respond synchronously.
                executor.execute(this::closeIfEvicted);
            }
            retries = 0;
        }
        if (!core.isOpen() && !isRetrying) {
            isRetrying = true;
            executor.schedule(this::retry, BACKOFF_NANOS.delay(retries++));
        }
    }

    private void retry() {
        isRetrying = false;
        core.openSession();
    }

    void onDeadLettersSettled(MessageId floor, IdRangeSet deadLetters) {
        core.sendDeadLettersSettled(floor, deadLetters);
    }

    void close() {
        isClosed = true;
        context.originCache.remove(this);
        owner.onClosed(this);
        if (publisher.isResentByOthers()) {
            core.discardPending();
        }
        core.close();
        if (timer == null && !isFinished) {
            startTicking();
        }
    }

    /** Called when the queue is deleted. Drops the replica reference, because a channel may retain this object. */
    void onQueueDeleted() {
        replica = null;
        outbox = null;
        context.originCache.remove(this);
        core.onQueueDeleted();
    }

    @Override
    public void send(int leader, OriginMessage.ToLeader message) {
        PeerOutbox out = outbox;
        LocalReplica local = replica;
        if (local != null) {
            SerialExecutor leaderExecutor = local.executor();
            executor.runOn(leaderExecutor, () -> local.onOriginMessage(message));
        } else if (out != null) {
            ByteBuffer frame = RemoteFrame.withoutPayload(RemoteFrame.TO_LEADER, incarnation);
            ByteBuffer head = OriginMessageCodec.encodeHead(message);
            if (message instanceof OriginMessage.Publish publish) {
                ByteBuffer header = ByteBuffer.wrap(publish.message().header());
                byte[] body = publish.message().body();
                if (context.replicas.context().mayShareBody(publish.message())) {
                    out.sendShared(TrafficClass.CLIENT, PeerServiceId.QUEUE_CLIENTS, body, frame, head, header);
                } else {
                    out.send(
                            TrafficClass.CLIENT,
                            PeerServiceId.QUEUE_CLIENTS,
                            frame,
                            head,
                            header,
                            ByteBuffer.wrap(body));
                }
            } else {
                out.send(TrafficClass.CLIENT, PeerServiceId.QUEUE_CLIENTS, frame, head);
            }
        }
    }

    @Override
    public void onResult(long number, PublishOutcome outcome) {
        if (outcome.isConfirmed()) {
            publisher.onConfirmedBy(number, owner.queue());
        }
        publisher.onPublishResult(number, outcome);
    }

    @Override
    public void onFinished() {
        isFinished = true;
        if (timer != null) {
            timer.cancel();
        }
        owner.onFinished(this);
    }
}
