package io.leveret.node.clients.channel;

import io.leveret.model.QueueName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.PublishMemory;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.StaleDefinitionsException;
import io.leveret.node.clients.ChannelCounters;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The publishing side of a channel: passes each publish through the {@link PublishPath}, and confirms it. Every publish
 * has a sequence number, even outside confirm mode, and each destination queue reports one result for it. Used on the
 * connection's event loop.
 */
public final class ChannelPublisher implements Publisher, PublishPath.SequenceAssigner {
    /** Minimum number of tracked queues at which deleted ones are pruned. */
    private static final int MIN_PRUNE_THRESHOLD = 64;
    /** Memory used by one range of message ids. */
    private static final int RANGE_BYTES = 24;
    /** A message's per-queue copies skip the memory reservation, and its lock, up to this total size. */
    private static final int MAX_UNRESERVED_COPY_BYTES = PublishMemory.STEP_BYTES;

    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelCounters counters;
    private final ChannelConsumers consumers;
    private final DirectReplies replies;
    private final PublishPath publishPath;
    private final PublisherConfirms confirms;
    private final PublisherConfirms.Sink confirmSink;
    private final LingerPolicy lingerPolicy;
    private final BiConsumer<IncomingPublish, RoutedMessage> dispatchCallback = this::dispatch;
    private final Runnable windowListener = this::scheduleBatchEnd;
    /** The queues that this channel has published to, which are notified when it closes. */
    private final Map<QueueHandle, QueuePublishCounts> queues = new IdentityHashMap<>(1);

    private int pruneThreshold = MIN_PRUNE_THRESHOLD;

    @Nullable
    private QueueHandle lastQueue;

    /** Dummy counter shared by all queues beyond the maximum number that is counted individually. */
    private final QueuePublishCounts unlisted = new QueuePublishCounts("");

    /** The publish counts of the most recently used queue, cached to avoid a lookup per publish. */
    private QueuePublishCounts lastCounts = unlisted;

    /** The sequence number of the publish currently being sent to its queues. */
    private long currentNumber;

    private boolean mayCurrentLinger;
    private boolean isCurrentMandatory;
    private boolean isCurrentStored;

    /** Null until the channel is in transaction mode. */
    private @Nullable PublishBuffer transaction;

    /** Non-null while a publish waits for capacity in the connection's publish window. */
    private @Nullable CompletableFuture<Void> windowOpened;

    private @Nullable CompletableFuture<Void> copiesReserved;

    private @Nullable ProgressListener progressListener;

    private long firstRefusedNumber = Long.MAX_VALUE;
    private PublishOutcome firstRefusal = PublishOutcome.UNKNOWN;

    private boolean isBatchEndScheduled;
    private boolean isAwaitingLease;
    private boolean isClosed;

    /**
     * A message from the client.
     *
     * @param isPlain whether it has no user id, direct reply-to or unchecked expiration
     * @param stored the result of a store that has also been given the message, or null. It counts like the result of one more queue, and must not fail
     */
    public record IncomingPublish(
            Message message,
            boolean isMandatory,
            boolean isPlain,
            @Nullable CompletionStage<Boolean> stored) {
        public IncomingPublish(Message message, boolean isMandatory, boolean isPlain) {
            this(message, isMandatory, isPlain, null);
        }
    }

    /** Follows the publishes before all of their queues have responded. */
    public interface ProgressListener {
        void onConfirmedBy(long number, QueueName queue);

        /** See {@link Publisher#onQueueStalled}. */
        void onQueueStalled();
    }

    /** Buffers the publishes of a transactional channel until the commit passes them to {@link #enqueue}. */
    interface PublishBuffer {
        /** Buffers an authorised and routed publish. */
        void publish(IncomingPublish publish, RoutedMessage routed);

        /** Called with a queue's result for a publish or settlement of this channel. */
        void onPublishResult(long number, boolean isConfirmed);

        /** Called after a batch of confirms from the queues, so that a commit in progress can continue. */
        void advance();
    }

    ChannelPublisher(
            ChannelContext channel, ConnectionContext context, ChannelCounters counters, ChannelConsumers consumers) {
        this.channel = channel;
        this.context = context;
        this.counters = counters;
        this.consumers = consumers;
        this.replies = consumers.replies();
        this.confirmSink = channel::confirm;
        this.publishPath = context.vhost()
                .publishPath(
                        PublishSource.CLIENT,
                        context.permissions(),
                        () -> context.traceContext(channel.number()),
                        counters);
        this.confirms = new PublisherConfirms(context.window());
        this.lingerPolicy = new LingerPolicy(context.clock().nanoTime());
    }

    @Override
    public SerialExecutor executor() {
        return context.executor();
    }

    public void enableConfirms() {
        if (transaction != null) {
            throw new BrokerException(
                    BrokerException.Kind.PRECONDITION_FAILED, "cannot switch from tx to confirm mode");
        }
        confirms.select();
        counters.onConfirmSelected();
    }

    /** Lets infrequent publishes share their replication with those of other channels. */
    public void enableTelemetryBatching() {
        lingerPolicy.enableTelemetryBatching();
    }

    public void setProgressListener(ProgressListener listener) {
        progressListener = listener;
    }

    /** Enters transaction mode, in which the given transaction buffers the client's publishes. */
    void bufferPublishes(PublishBuffer buffer) {
        transaction = buffer;
    }

    /** Whether the channel has published in the current event loop batch. */
    public boolean isInBatch() {
        return publishPath.isInBatch();
    }

    /** Whether a publish is waiting for up-to-date definitions, for earlier confirms, or for memory. */
    public boolean hasWaitingPublish() {
        return isAwaitingLease || windowOpened != null || copiesReserved != null;
    }

    /** See {@link PublishPath#isDestinationStalled}. */
    public boolean isDestinationStalled(Message headerOnly) {
        return publishPath.isDestinationStalled(headerOnly);
    }

    boolean isConfirmMode() {
        return confirms.isSelected();
    }

    public void publish(IncomingPublish publish) {
        admit(publish, dispatchCallback, false);
    }

    /** Validates and routes a message. This is the first half of {@link #publish}; see {@link #dispatch}. */
    public void admit(IncomingPublish publish, Consumer<RoutedMessage> onRouted) {
        admitAuthorized(publish, (ignored, routed) -> onRouted.accept(routed), false);
    }

    private void admitAuthorized(
            IncomingPublish publish, BiConsumer<IncomingPublish, RoutedMessage> onRouted, boolean isUpToDate) {
        channel.runAuthorized(() -> {
            scheduleBatchEnd();
            admit(publish, onRouted, isUpToDate);
        });
    }

    /** Routes a message, suspending the channel if this node must first fetch the latest definitions. */
    private void admit(
            IncomingPublish publish, BiConsumer<IncomingPublish, RoutedMessage> onRouted, boolean isUpToDate) {
        RoutedMessage routed;
        try {
            routed = admit(publish);
        } catch (StaleDefinitionsException e) {
            isAwaitingLease = true;
            channel.await(publishPath.whenCurrent(), ignored -> {
                isAwaitingLease = false;
                admitAuthorized(publish, onRouted, isUpToDate);
            });
            return;
        } catch (BrokerException e) {
            if (e.kind() != BrokerException.Kind.NOT_FOUND || isUpToDate) {
                throw e;
            }
            // Another node may have declared the exchange just now.
            channel.await(context.vhost().catchUp(), ignored -> admitAuthorized(publish, onRouted, true));
            return;
        }
        onRouted.accept(publish, routed);
    }

    private RoutedMessage admit(IncomingPublish publish) {
        if (transaction != null) {
            scheduleBatchEnd(); // clears the cached write permission at the end of the batch
        }
        return publishPath.admitInBatch(publish.message(), publish.isPlain());
    }

    /**
     * Sends a request to a queue after the publishes of the current batch, so that a count or purge sees the
     * client's own earlier messages. The stage never completes if the channel closes first.
     */
    public <T> CompletionStage<T> afterPublishes(Supplier<CompletionStage<T>> request) {
        if (!isBatchEndScheduled) {
            return request.get();
        }
        CompletableFuture<CompletionStage<T>> response = new CompletableFuture<>();
        context.executor().atEndOfBatch(() -> {
            if (!isClosed) {
                response.complete(request.get());
            }
        });
        return response.thenCompose(stage -> stage);
    }

    /** Sends or buffers a routed message, the second half of {@link #publish}. May suspend the channel. */
    public void dispatch(IncomingPublish publish, RoutedMessage routed) {
        RoutedMessage addressed =
                publish.isPlain() ? routed : routed.withMessage(replies.withAddress(routed.message()));
        if (transaction != null) {
            transaction.publish(publish, addressed);
        } else if (mustWaitForWindow()) {
            context.readingGate().addWindowListener(windowListener);
            windowOpened = new CompletableFuture<>();
            channel.await(windowOpened, ignored -> enqueueOrSuspend(publish, addressed));
        } else {
            enqueueOrSuspend(publish, addressed);
        }
    }

    /**
     * Whether the next publish must wait because the connection has too many unconfirmed publishes. A channel with none
     * of its own may always publish, so that it is not blocked by another channel's slow queue.
     */
    private boolean mustWaitForWindow() {
        return context.readingGate().isWindowClosed() && confirms.pendingCount() > 0;
    }

    private void enqueueOrSuspend(IncomingPublish publish, RoutedMessage routed) {
        CompletionStage<Void> enqueued = enqueue(publish, routed);
        if (enqueued != null) {
            channel.await(enqueued, ignored -> {});
        }
    }

    /**
     * Passes a publish to its queues once there is memory for its copies. Returns null if it was sent immediately;
     * otherwise the caller must not publish until the stage completes, on the event loop.
     */
    @Nullable
    CompletionStage<Void> enqueue(IncomingPublish publish, RoutedMessage routed) {
        consumers.flushAcks(routed.queues());
        long copyCost = PublishMemory.copyCost(routed);
        boolean needsReservation = copyCost > MAX_UNRESERVED_COPY_BYTES;
        CompletableFuture<Void> reserved =
                needsReservation ? context.window().memory().reserveCopies(copyCost) : null;
        if (reserved == null) {
            send(publish, routed, needsReservation);
            return null;
        }
        copiesReserved = reserved;
        context.readingGate().onCopyWaitStarted();
        return reserved.whenComplete((ignored, cancellation) -> context.executor()
                .run(() -> {
                    copiesReserved = null;
                    context.readingGate().onCopyWaitEnded();
                    if (cancellation == null) {
                        send(publish, routed, true);
                    }
                }));
    }

    /** Assigns a sequence number to a publish, and sends it to its queues. */
    private void send(IncomingPublish publish, RoutedMessage routed, boolean isReserved) {
        Message message = routed.message();
        mayCurrentLinger = transaction == null
                && lingerPolicy.recordPublish(context.clock().nanoTime(), confirms.pendingCount());
        PublishMemory.Charge charge = context.window().add(routed, isReserved);
        long number = confirms.open(charge);
        CompletionStage<Boolean> stored = publish.stored();
        isCurrentStored = stored != null;
        if (stored != null) {
            context.window().addCopy(charge);
            stored.thenAccept(isStored -> executor()
                    .execute(() ->
                            onPublishResult(number, isStored ? PublishOutcome.CONFIRMED : PublishOutcome.UNKNOWN)));
        } else if (routed.queues().isEmpty()) {
            returnOrDrop(publish.isMandatory(), message, routed.replies().isEmpty());
        }
        currentNumber = number;
        isCurrentMandatory = publish.isMandatory();
        publishPath.send(this, this, routed, false);
        confirms.onRouted(number, routed.destinationCount() + (stored == null ? 0 : 1));
        scheduleBatchEnd();
        context.readingGate().onPublished(mayCurrentLinger);
    }

    @Override
    public boolean isMandatory() {
        return isCurrentMandatory;
    }

    @Override
    public boolean isTopic(String exchange) {
        return channel.isTopic(exchange);
    }

    @Override
    public boolean hasOtherDestination() {
        return isCurrentStored;
    }

    @Override
    public boolean mayLinger() {
        return mayCurrentLinger;
    }

    @Override
    public long numberFor(@Nullable QueueHandle queue, Message message) {
        if (queue != null) {
            if (queue != lastQueue) {
                trackQueue(queue, message.exchange());
            }
            lastCounts.recordPublish(message.exchange());
        }
        return currentNumber;
    }

    /** Settles messages for a transaction. The queue reports the result as it does for a publish. */
    void settle(QueueHandle queue, IdRangeSet ids) {
        long number = confirms.open(context.window().add(RANGE_BYTES * ids.rangeCount()));
        trackQueue(queue, "");
        queue.settle(this, number, ids);
        confirms.onRouted(number, 1);
        scheduleBatchEnd();
    }

    long nextNumber() {
        return confirms.nextNumber();
    }

    /** Returns the number of publishes and transactional settlements that are still waiting for a result. */
    int inFlightCount() {
        return confirms.pendingCount();
    }

    /**
     * Handles a publish that reached no queue, returning it to the client if it is mandatory. That includes direct
     * replies, although they are delivered. {@code isDropped} means that the message has no recipient at all.
     */
    private void returnOrDrop(boolean isMandatory, Message message, boolean isDropped) {
        if (!isMandatory) {
            if (isDropped) {
                counters.droppedUnroutable++;
                counters.exchanges.recordUnroutable(message.exchange(), false);
            }
            return;
        }
        counters.returnedUnroutable++;
        counters.exchanges.recordUnroutable(message.exchange(), true);
        // Send the confirms that are due first, so that the return does not overtake them.
        counters.confirmed += confirms.flush(confirmSink);
        channel.returnMessage(message);
    }

    @Override
    public void onPublishResult(long number, PublishOutcome outcome) {
        boolean isConfirmed = outcome.isConfirmed();
        if (!isConfirmed && number < firstRefusedNumber) {
            firstRefusedNumber = number;
            firstRefusal = outcome;
        }
        confirms.onResult(number, isConfirmed);
        if (isClosed) {
            return;
        }
        if (transaction != null) {
            transaction.onPublishResult(number, isConfirmed);
        }
        scheduleBatchEnd();
        context.readingGate().onWindowReleased();
    }

    /** Returns why the earliest of the channel's refused publishes was refused, for protocols that can say so. */
    public PublishOutcome firstRefusal() {
        return firstRefusal;
    }

    @Override
    public void onConfirmedBy(long number, QueueName queue) {
        if (progressListener != null) {
            progressListener.onConfirmedBy(number, queue);
        }
    }

    @Override
    public void onQueueStalled() {
        if (progressListener != null) {
            progressListener.onQueueStalled();
        }
        if (confirms.moveToStalled()) {
            context.readingGate().onWindowReleased();
        }
    }

    private void scheduleBatchEnd() {
        if (!isBatchEndScheduled) {
            isBatchEndScheduled = true;
            context.executor().atEndOfBatch(this::endBatch);
        }
    }

    private void endBatch() {
        isBatchEndScheduled = false;
        publishPath.endBatch();
        if (!isClosed) {
            counters.confirmed += confirms.flush(confirmSink);
            if (transaction != null) {
                transaction.advance();
            }
            CompletableFuture<Void> opened = windowOpened;
            if (opened != null && !mustWaitForWindow()) {
                windowOpened = null;
                context.readingGate().removeWindowListener(windowListener);
                opened.complete(null);
            }
        }
    }

    /** Returns the publish counts per queue, for at most {@link ChannelCounters#MAX_QUEUES} queues. */
    List<ChannelStatistics.QueuePublishes> queuePublishCounts() {
        List<ChannelStatistics.QueuePublishes> list = new ArrayList<>();
        queues.entrySet().stream()
                .filter(entry -> entry.getValue() != unlisted)
                .limit(ChannelCounters.MAX_QUEUES)
                .forEach(entry ->
                        entry.getValue().addTo(list, entry.getKey().name().value()));
        return list;
    }

    private void trackQueue(QueueHandle queue, String exchange) {
        lastQueue = queue;
        QueuePublishCounts existing = queues.get(queue);
        if (existing != null) {
            lastCounts = existing;
            return;
        }
        lastCounts = queues.size() < 2 * ChannelCounters.MAX_QUEUES ? new QueuePublishCounts(exchange) : unlisted;
        queues.put(queue, lastCounts);
        if (queues.size() >= pruneThreshold) {
            queues.keySet().removeIf(handle -> handle != queue && handle.isDeleted());
            pruneThreshold = Math.max(MIN_PRUNE_THRESHOLD, queues.size() * 2);
        }
    }

    /** Notifies the queues that the channel has closed. No confirms are sent for later results. */
    void close() {
        isClosed = true;
        windowOpened = null;
        context.readingGate().removeWindowListener(windowListener);
        if (copiesReserved != null) {
            copiesReserved.cancel(false);
        }
        confirms.abandon();
        context.window().syncWithPool();
        context.readingGate().onWindowReleased();
        queues.keySet().forEach(queue -> queue.onPublisherClosed(this));
        queues.clear();
    }

    int unconfirmedCount() {
        return confirms.isSelected() ? confirms.pendingCount() : 0;
    }
}
