package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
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
 * The publishing side of a channel: takes each publish along the {@link PublishPath}, and confirms it. Every publish
 * has a number, in confirm mode or not, and each of its queues answers it once. Used on the connection's event loop.
 */
public final class ChannelPublisher implements Publisher, PublishPath.SequenceAssigner {
    /** The number of remembered queues from which deleted ones are removed. */
    private static final int MIN_PRUNE_THRESHOLD = 64;
    /** Memory of one range of message ids. */
    private static final int RANGE_BYTES = 24;
    /** Cheaper copies are charged to the window without a reservation, which would take a lock for each message. */
    private static final int MAX_UNRESERVED_COPY_BYTES = PublishMemory.STEP_BYTES;

    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelCounters counters;
    private final DirectReplies replies;
    private final PublishPath publishPath;
    private final PublisherConfirms confirms;
    private final PublisherConfirms.Sink confirmSink;
    private final BiConsumer<IncomingPublish, RoutedMessage> dispatchCallback = this::dispatch;
    private final Runnable windowListener = this::scheduleBatchEnd;
    /** The queues that this channel has published to: they are told when it closes. */
    private final Map<QueueHandle, QueuePublishCounts> queues = new IdentityHashMap<>();

    private int pruneThreshold = MIN_PRUNE_THRESHOLD;

    @Nullable
    private QueueHandle lastQueue;

    /** Shared by the queues that are too many to be listed. */
    private final QueuePublishCounts unlistedCounts = new QueuePublishCounts("");

    /** The counts of the last queue, so that a publish needs no look-up for them. */
    private QueuePublishCounts lastQueueCounts = unlistedCounts;

    /** The number of the publish that is being passed to its queues. */
    private long currentNumber;

    /** Null until the channel is in transaction mode. */
    private @Nullable PublishBuffer transaction;

    /** Set while a publish waits for the window, or for the reservation of its copies. */
    private @Nullable CompletableFuture<Void> windowOpened;

    private @Nullable CompletableFuture<Void> copiesReserved;

    private boolean isBatchEndScheduled;
    private boolean isAwaitingLease;
    private boolean isClosed;

    /**
     * A publish with its message.
     *
     * @param isPlain whether no property needs a check: there are no headers, expiration, user id or direct reply-to
     */
    public record IncomingPublish(Message message, boolean isMandatory, boolean isPlain) {}

    /** Holds the publishes of a channel in transaction mode until the commit, which gives them to {@link #enqueue}. */
    interface PublishBuffer {
        /** A publish that the user may make, with the queues it is routed to. */
        void publish(IncomingPublish incomingPublish, RoutedMessage routed);

        /** A queue has answered a publish, or a settlement, of this channel. */
        void onPublishResult(long number, boolean isConfirmed);

        /** The answers of one batch are all in: a commit may continue. */
        void advance();
    }

    ChannelPublisher(
            ChannelContext channel, ConnectionContext context, ChannelCounters counters, DirectReplies replies) {
        this.channel = channel;
        this.context = context;
        this.counters = counters;
        this.replies = replies;
        this.confirmSink = channel::confirm;
        this.publishPath = context.vhost()
                .publishPath(
                        PublishSource.CLIENT,
                        context.permissionChecker(),
                        () -> context.traceContext(channel.number()),
                        counters);
        this.confirms = new PublisherConfirms(context.window());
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

    /** The channel enters transaction mode: from now on the transaction holds what the client publishes. */
    void bufferPublishes(PublishBuffer buffer) {
        transaction = buffer;
    }

    /** Whether the channel has published in the current batch. */
    public boolean isInBatch() {
        return publishPath.isInBatch();
    }

    /** Whether a publish waits for this node's routing lease, or for memory. */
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

    public void publish(IncomingPublish incomingPublish) {
        admit(incomingPublish, dispatchCallback, false);
    }

    /** The first half of {@link #publish}: checks and routes a message. {@link #dispatch} may follow. */
    public void admit(IncomingPublish incomingPublish, Consumer<RoutedMessage> onRouted) {
        admitAuthorized(incomingPublish, (ignored, routed) -> onRouted.accept(routed), false);
    }

    private void admitAuthorized(
            IncomingPublish incomingPublish, BiConsumer<IncomingPublish, RoutedMessage> onRouted, boolean isUpToDate) {
        channel.runAuthorized(() -> {
            scheduleBatchEnd();
            admit(incomingPublish, onRouted, isUpToDate);
        });
    }

    /** Suspends the channel if this node must catch up before it can route the message. */
    private void admit(
            IncomingPublish incomingPublish, BiConsumer<IncomingPublish, RoutedMessage> onRouted, boolean isUpToDate) {
        RoutedMessage routed;
        try {
            routed = admit(incomingPublish);
        } catch (StaleDefinitionsException e) {
            isAwaitingLease = true;
            channel.await(publishPath.whenCurrent(), ignored -> {
                isAwaitingLease = false;
                admitAuthorized(incomingPublish, onRouted, isUpToDate);
            });
            return;
        } catch (BrokerException e) {
            if (e.kind() != BrokerException.Kind.NOT_FOUND || isUpToDate) {
                throw e;
            }
            // Another node may have declared the exchange just now.
            channel.await(context.vhost().catchUp(), ignored -> admitAuthorized(incomingPublish, onRouted, true));
            return;
        }
        onRouted.accept(incomingPublish, routed);
    }

    private RoutedMessage admit(IncomingPublish incomingPublish) {
        if (transaction != null) {
            scheduleBatchEnd(); // which asks for the permission again
        }
        return publishPath.admitInBatch(incomingPublish.message(), incomingPublish.isPlain());
    }

    /**
     * Sends a request to a queue after the publishes of the current batch. A client that publishes, and then counts,
     * purges or deletes, finds its own messages in the queue. The stage never completes when the channel closes before
     * that.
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

    /** The second half of {@link #publish}. Suspends the channel while the publish does not fit. */
    public void dispatch(IncomingPublish incomingPublish, RoutedMessage routed) {
        RoutedMessage withReplyAddress =
                incomingPublish.isPlain() ? routed : routed.withMessage(replies.withAddress(routed.message()));
        if (transaction != null) {
            transaction.publish(incomingPublish, withReplyAddress);
        } else if (mustWaitForWindow()) {
            context.readingGate().addWindowListener(windowListener);
            windowOpened = new CompletableFuture<>();
            channel.await(windowOpened, ignored -> enqueueOrSuspend(incomingPublish, withReplyAddress));
        } else {
            enqueueOrSuspend(incomingPublish, withReplyAddress);
        }
    }

    /**
     * A full window stops the decoding of frames, so this concerns commands that were decoded before. A channel with nothing in
     * flight may publish, so that a stalled queue of another channel does not suspend it.
     */
    private boolean mustWaitForWindow() {
        return context.readingGate().isWindowClosed() && confirms.pendingCount() > 0;
    }

    private void enqueueOrSuspend(IncomingPublish incomingPublish, RoutedMessage routed) {
        CompletionStage<Void> enqueued = enqueue(incomingPublish, routed);
        if (enqueued != null) {
            channel.await(enqueued, ignored -> {});
        }
    }

    /**
     * Passes a publish to its queues as soon as there is memory for its copies.
     *
     * @return null if that is done. Otherwise the caller must not publish until the stage completes, on the event loop
     */
    @Nullable
    CompletionStage<Void> enqueue(IncomingPublish incomingPublish, RoutedMessage routed) {
        long copyCost = PublishMemory.copyCost(routed);
        boolean needsReservation = copyCost > MAX_UNRESERVED_COPY_BYTES;
        CompletableFuture<Void> reserved =
                needsReservation ? context.window().memory().reserveCopies(copyCost) : null;
        if (reserved == null) {
            send(incomingPublish, routed, needsReservation);
            return null;
        }
        copiesReserved = reserved;
        context.readingGate().onCopyWaitStarted();
        return reserved.whenComplete((ignored, cancellation) -> context.executor()
                .run(() -> {
                    copiesReserved = null;
                    context.readingGate().onCopyWaitEnded();
                    if (cancellation == null) {
                        send(incomingPublish, routed, true);
                    }
                }));
    }

    /** Gives a publish its number and passes it to its queues. */
    private void send(IncomingPublish incomingPublish, RoutedMessage routed, boolean isReserved) {
        Message message = routed.message();
        long number = confirms.open(context.window().add(routed, isReserved));
        if (routed.queues().isEmpty()) {
            returnOrDrop(
                    incomingPublish.isMandatory(), message, routed.replies().isEmpty());
        }
        currentNumber = number;
        publishPath.send(this, this, routed, false);
        confirms.onRouted(number, routed.destinationCount());
        scheduleBatchEnd();
        context.readingGate().onPublished();
    }

    @Override
    public long numberFor(@Nullable QueueHandle queue, Message message) {
        if (queue != null) {
            if (queue != lastQueue) {
                trackQueue(queue, message.exchange());
            }
            lastQueueCounts.recordPublish(message.exchange());
        }
        return currentNumber;
    }

    /** Settles messages for a transaction. The queue answers as it answers a publish. */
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

    /** Publishes and transactional settlements without all their answers. */
    int inFlightCount() {
        return confirms.pendingCount();
    }

    /**
     * A mandatory publish that reaches no queue returns to the client. This includes answers of direct reply-to, which
     * are delivered all the same.
     *
     * @param isDropped whether nobody at all receives the message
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
        channel.returnMessage(message);
    }

    @Override
    public void onPublishResult(long number, boolean isConfirmed) {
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

    @Override
    public void onQueueStalled() {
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

    /** What this channel has published to each queue, for at most {@link ChannelCounters#MAX_QUEUES} queues. */
    List<ChannelStatistics.QueuePublishes> queuePublishCounts() {
        List<ChannelStatistics.QueuePublishes> list = new ArrayList<>();
        queues.entrySet().stream()
                .filter(entry -> entry.getValue() != unlistedCounts)
                .limit(ChannelCounters.MAX_QUEUES)
                .forEach(entry ->
                        entry.getValue().addTo(list, entry.getKey().name().value()));
        return list;
    }

    private void trackQueue(QueueHandle queue, String exchange) {
        lastQueue = queue;
        QueuePublishCounts existing = queues.get(queue);
        if (existing != null) {
            lastQueueCounts = existing;
            return;
        }
        lastQueueCounts =
                queues.size() < 2 * ChannelCounters.MAX_QUEUES ? new QueuePublishCounts(exchange) : unlistedCounts;
        queues.put(queue, lastQueueCounts);
        if (queues.size() >= pruneThreshold) {
            queues.keySet().removeIf(handle -> handle != queue && handle.isDeleted());
            pruneThreshold = Math.max(MIN_PRUNE_THRESHOLD, queues.size() * 2);
        }
    }

    /** The channel closes: its queues are told, and later answers confirm nothing. */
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
