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
    private static final int QUEUES_SWEPT_AT_MIN = 64;
    /** Memory of one range of message ids. */
    private static final int RUN_BYTES = 24;
    /** Cheaper copies are charged to the window without a reservation, which would take a lock for each message. */
    private static final int MAX_UNRESERVED_COPY_BYTES = PublishMemory.STEP_BYTES;

    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelCounters counters;
    private final DirectReplies replies;
    private final PublishPath path;
    private final PublisherConfirms confirms;
    private final PublisherConfirms.Sink toClient;
    private final BiConsumer<IncomingPublish, RoutedMessage> takeRouted = this::take;
    private final Runnable windowListener = this::planBatchEnd;
    /** The queues that this channel has published to: they are told when it closes. */
    private final Map<QueueHandle, QueuePublishCounts> queues = new IdentityHashMap<>();

    private int sweptAt = QUEUES_SWEPT_AT_MIN;

    @Nullable
    private QueueHandle lastQueue;

    /** Shared by the queues that are too many to be listed. */
    private final QueuePublishCounts unlistedCopies = new QueuePublishCounts("");

    /** The counts of the last queue, so that a publish needs no look-up for them. */
    private QueuePublishCounts lastCopies = unlistedCopies;

    /** The number of the publish that is being passed to its queues. */
    private long sending;

    /** Null until the channel is in transaction mode. */
    private @Nullable PublishBuffer transaction;

    /** Set while a publish waits for the window, or for the reservation of its copies. */
    private @Nullable CompletableFuture<Void> windowOpened;

    private @Nullable CompletableFuture<Void> copiesReserved;

    private boolean isBatchEndPlanned;
    private boolean isHolding;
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
        void publish(IncomingPublish content, RoutedMessage routed);

        /** A queue has answered a publish, or a settlement, of this channel. */
        void answered(long number, boolean isConfirmed);

        /** The answers of one batch are all in: a commit may continue. */
        void advance();
    }

    ChannelPublisher(
            ChannelContext channel, ConnectionContext context, ChannelCounters counters, DirectReplies replies) {
        this.channel = channel;
        this.context = context;
        this.counters = counters;
        this.replies = replies;
        this.toClient = channel::confirm;
        this.path = context.vhost()
                .path(PublishSource.CLIENT, context.rights(), () -> context.tap(channel.number()), counters);
        this.confirms = new PublisherConfirms(context.window());
    }

    @Override
    public SerialExecutor executor() {
        return context.executor();
    }

    public void select() {
        if (transaction != null) {
            throw new BrokerException(
                    BrokerException.Kind.PRECONDITION_FAILED, "cannot switch from tx to confirm mode");
        }
        confirms.select();
        counters.confirmSelected();
    }

    /** The channel enters transaction mode: from now on the transaction holds what the client publishes. */
    void holdPublishes(PublishBuffer by) {
        transaction = by;
    }

    /** Whether the channel has published in the current batch. */
    public boolean isInBatch() {
        return path.isInBatch();
    }

    /** Whether a publish waits for this node's routing lease, or for memory. */
    public boolean isHolding() {
        return isHolding || windowOpened != null || copiesReserved != null;
    }

    /** See {@link PublishPath#isDestinationStalled}. */
    public boolean isDestinationStalled(Message withoutBody) {
        return path.isDestinationStalled(withoutBody);
    }

    boolean isConfirm() {
        return confirms.isSelected();
    }

    public void publish(IncomingPublish content) {
        admit(content, takeRouted, false);
    }

    /** The first half of {@link #publish}: checks and routes a message. {@link #take} may follow. */
    public void admit(IncomingPublish content, Consumer<RoutedMessage> then) {
        admitChecked(content, (same, routed) -> then.accept(routed), false);
    }

    private void admitChecked(
            IncomingPublish content, BiConsumer<IncomingPublish, RoutedMessage> then, boolean isUpToDate) {
        channel.whenChecked(() -> {
            planBatchEnd();
            admit(content, then, isUpToDate);
        });
    }

    /** Suspends the channel if this node must catch up before it can route the message. */
    private void admit(IncomingPublish content, BiConsumer<IncomingPublish, RoutedMessage> then, boolean isUpToDate) {
        RoutedMessage routed;
        try {
            routed = admit(content);
        } catch (StaleDefinitionsException e) {
            isHolding = true;
            channel.await(path.whenCurrent(), current -> {
                isHolding = false;
                admitChecked(content, then, isUpToDate);
            });
            return;
        } catch (BrokerException e) {
            if (e.kind() != BrokerException.Kind.NOT_FOUND || isUpToDate) {
                throw e;
            }
            // Another node may have declared the exchange just now.
            channel.await(context.vhost().upToDate(), nothing -> admitChecked(content, then, true));
            return;
        }
        then.accept(content, routed);
    }

    private RoutedMessage admit(IncomingPublish content) {
        if (transaction != null) {
            planBatchEnd(); // which asks for the permission again
        }
        return path.admitInBatch(content.message(), content.isPlain());
    }

    /**
     * Sends a request to a queue after the publishes of the current batch. A client that publishes, and then counts,
     * purges or deletes, finds its own messages in the queue. The stage never completes when the channel closes before
     * that.
     */
    public <T> CompletionStage<T> afterPublishes(Supplier<CompletionStage<T>> question) {
        if (!isBatchEndPlanned) {
            return question.get();
        }
        CompletableFuture<CompletionStage<T>> asked = new CompletableFuture<>();
        context.executor().atEndOfBatch(() -> {
            if (!isClosed) {
                asked.complete(question.get());
            }
        });
        return asked.thenCompose(stage -> stage);
    }

    /** The second half of {@link #publish}. Suspends the channel while the publish does not fit. */
    public void take(IncomingPublish content, RoutedMessage routed) {
        RoutedMessage addressed = content.isPlain() ? routed : routed.with(replies.withAddress(routed.message()));
        if (transaction != null) {
            transaction.publish(content, addressed);
        } else if (mustWaitForWindow()) {
            context.reading().addWindowListener(windowListener);
            windowOpened = new CompletableFuture<>();
            channel.await(windowOpened, nothing -> enqueueOrSuspend(content, addressed));
        } else {
            enqueueOrSuspend(content, addressed);
        }
    }

    /**
     * A full window stops the decoding of frames, so this concerns commands that were decoded before. A channel with nothing in
     * flight may publish, so that a stalled queue of another channel does not suspend it.
     */
    private boolean mustWaitForWindow() {
        return context.reading().isWindowShut() && confirms.waiting() > 0;
    }

    private void enqueueOrSuspend(IncomingPublish content, RoutedMessage routed) {
        CompletionStage<Void> enqueued = enqueue(content, routed);
        if (enqueued != null) {
            channel.await(enqueued, nothing -> {});
        }
    }

    /**
     * Passes a publish to its queues as soon as there is memory for its copies.
     *
     * @return null if that is done. Otherwise the caller must not publish until the stage completes, on the event loop
     */
    @Nullable
    CompletionStage<Void> enqueue(IncomingPublish content, RoutedMessage routed) {
        long copyCost = PublishMemory.copyCost(routed);
        boolean needsReservation = copyCost > MAX_UNRESERVED_COPY_BYTES;
        CompletableFuture<Void> reserved =
                needsReservation ? context.window().memory().reserveCopies(copyCost) : null;
        if (reserved == null) {
            send(content, routed, needsReservation);
            return null;
        }
        copiesReserved = reserved;
        context.reading().onCopyWaitStarted();
        return reserved.whenComplete((nothing, cancelled) -> context.executor().run(() -> {
            copiesReserved = null;
            context.reading().onCopyWaitEnded();
            if (cancelled == null) {
                send(content, routed, true);
            }
        }));
    }

    /** Gives a publish its number and passes it to its queues. */
    private void send(IncomingPublish content, RoutedMessage routed, boolean isReserved) {
        Message message = routed.message();
        long number = confirms.open(context.window().add(routed, isReserved));
        if (routed.queues().isEmpty()) {
            returnOrDrop(content.isMandatory(), message, routed.replies().isEmpty());
        }
        sending = number;
        path.send(this, this, routed, false);
        confirms.routed(number, routed.receivers());
        planBatchEnd();
        context.reading().published();
    }

    @Override
    public long numberFor(@Nullable QueueHandle queue, Message message) {
        if (queue != null) {
            if (queue != lastQueue) {
                remember(queue, message.exchange());
            }
            lastCopies.published(message.exchange());
        }
        return sending;
    }

    /** Settles messages for a transaction. The queue answers as it answers a publish. */
    void settle(QueueHandle queue, IdRangeSet ids) {
        long number = confirms.open(context.window().add(RUN_BYTES * ids.runCount()));
        remember(queue, "");
        queue.settle(this, number, ids);
        confirms.routed(number, 1);
        planBatchEnd();
    }

    long nextNumber() {
        return confirms.nextNumber();
    }

    /** Publishes and transactional settlements without all their answers. */
    int unanswered() {
        return confirms.waiting();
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
                counters.exchanges.unroutable(message.exchange(), false);
            }
            return;
        }
        counters.returnedUnroutable++;
        counters.exchanges.unroutable(message.exchange(), true);
        channel.returned(message);
    }

    @Override
    public void answered(long number, boolean isConfirmed) {
        confirms.answered(number, isConfirmed);
        if (isClosed) {
            return;
        }
        if (transaction != null) {
            transaction.answered(number, isConfirmed);
        }
        planBatchEnd();
        context.reading().answered();
    }

    @Override
    public void onQueueStalled() {
        if (confirms.moveToStalled()) {
            context.reading().answered();
        }
    }

    private void planBatchEnd() {
        if (!isBatchEndPlanned) {
            isBatchEndPlanned = true;
            context.executor().atEndOfBatch(this::endBatch);
        }
    }

    private void endBatch() {
        isBatchEndPlanned = false;
        path.endBatch();
        if (!isClosed) {
            counters.confirmed += confirms.collect(toClient);
            if (transaction != null) {
                transaction.advance();
            }
            CompletableFuture<Void> opened = windowOpened;
            if (opened != null && !mustWaitForWindow()) {
                windowOpened = null;
                context.reading().removeWindowListener(windowListener);
                opened.complete(null);
            }
        }
    }

    /** What this channel has published to each queue, for at most {@link ChannelCounters#QUEUES_MAX} queues. */
    List<ChannelStatistics.QueuePublishes> copies() {
        List<ChannelStatistics.QueuePublishes> list = new ArrayList<>();
        queues.entrySet().stream()
                .filter(each -> each.getValue() != unlistedCopies)
                .limit(ChannelCounters.QUEUES_MAX)
                .forEach(
                        each -> each.getValue().addTo(list, each.getKey().name().value()));
        return list;
    }

    private void remember(QueueHandle queue, String exchange) {
        lastQueue = queue;
        QueuePublishCounts known = queues.get(queue);
        if (known != null) {
            lastCopies = known;
            return;
        }
        lastCopies = queues.size() < 2 * ChannelCounters.QUEUES_MAX ? new QueuePublishCounts(exchange) : unlistedCopies;
        queues.put(queue, lastCopies);
        if (queues.size() >= sweptAt) {
            queues.keySet().removeIf(each -> each != queue && each.isDeleted());
            sweptAt = Math.max(QUEUES_SWEPT_AT_MIN, queues.size() * 2);
        }
    }

    /** The channel closes: its queues are told, and later answers confirm nothing. */
    void close() {
        isClosed = true;
        windowOpened = null;
        context.reading().removeWindowListener(windowListener);
        if (copiesReserved != null) {
            copiesReserved.cancel(false);
        }
        confirms.abandon();
        context.window().settle();
        context.reading().answered();
        queues.keySet().forEach(queue -> queue.publisherClosed(this));
        queues.clear();
    }

    int unconfirmed() {
        return confirms.isSelected() ? confirms.waiting() : 0;
    }
}
