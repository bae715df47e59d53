package io.leveret.node.broker.vhost;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.PublishTargets;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publisher for sources other than client channels. Aggregates the results from all destination queues into one per
 * message: the queues that refused it with their reasons, which is empty for a confirm. A deleted queue counts as
 * refusing, because callers remove their own copy after a confirm. Owned by its executor.
 *
 * <p>The caller must limit the memory used by its messages. A message routed to several queues waits until memory for
 * its copies is reserved in {@link PublishMemory}, and later messages wait behind it.
 */
public final class ConfirmAggregator implements Publisher {
    private final SerialExecutor executor;
    private final MessagePool pool;
    private final boolean isResentByOthers;
    private final @Nullable DeadLetterSource source;
    private final MessageOutcome ackOutcome;
    private final Map<Long, InFlightCopy> inFlight = new HashMap<>();
    private final PublishTargets targets = new PublishTargets();
    private final ArrayDeque<PendingPublish> waiting = new ArrayDeque<>(0);
    /** Created on the first publish to several queues, since each queue has an aggregator and few need this. */
    private @Nullable PublishMemory memory;

    private @Nullable CompletableFuture<Void> reservation;
    private long lastNumber;
    private long lastStalledNumber;
    /** The publish that last did not fit into the memory quota for stalled queues. Retried first, to avoid scans. */
    private long firstUnmovedNumber;

    private boolean isOrdered;
    private boolean isSending;
    private boolean isClosing;
    /** Set by the first publish. All publishes of an aggregator have the same {@link PublishSource}. */
    private boolean bypassesDeduplication;

    ConfirmAggregator(
            SerialExecutor executor,
            MessagePool pool,
            boolean isResentByOthers,
            @Nullable DeadLetterSource source,
            MessageOutcome ackOutcome) {
        this.executor = executor;
        this.pool = pool;
        this.isResentByOthers = isResentByOthers;
        this.source = source;
        this.ackOutcome = ackOutcome;
    }

    /** A queue that has not confirmed a message, and why. */
    public record Refusal(QueueHandle queue, PublishOutcome reason) {
        public String describe() {
            return "queue '" + queue.name().value() + "' " + reason.description();
        }
    }

    /** Follows the copies of one message separately. Called on the aggregator's executor. */
    public interface CopyListener {
        /** Whether the copy may still be sent. Another may have been refused while this one waited for memory. */
        boolean isInOrder(QueueHandle queue);

        void onResult(QueueHandle queue, PublishOutcome outcome);
    }

    private record InFlightCopy(Outcome outcome, @Nullable QueueHandle queue) {
        void releaseMemory() {
            if (outcome.charge != null) {
                outcome.charge.releaseCopy();
            }
        }

        boolean moveToStalled() {
            return outcome.charge == null || outcome.charge.moveToStalled();
        }
    }

    private record PendingPublish(PublishPath path, RoutedMessage routed, boolean isRedelivered, Outcome outcome) {}

    private static final class Outcome {
        private final Consumer<List<Refusal>> onDone;
        private final List<Refusal> refusals = new ArrayList<>();
        private int pending;
        private @Nullable Charge charge;
        private @Nullable CopyListener listener;

        Outcome(int pending, Consumer<List<Refusal>> onDone) {
            this.pending = pending;
            this.onDone = onDone;
        }

        void record(QueueHandle queue, PublishOutcome result) {
            if (listener != null) {
                listener.onResult(queue, result);
            } else if (!result.isConfirmed()) {
                refusals.add(new Refusal(queue, result));
            }
        }
    }

    /** Publishes a message. {@code onDone} receives the queues that refused it, possibly during this call. */
    public void publish(PublishPath path, RoutedMessage routed, boolean isRedelivered, Consumer<List<Refusal>> onDone) {
        waiting.add(new PendingPublish(path, routed, isRedelivered, new Outcome(routed.destinationCount(), onDone)));
        sendWaiting();
    }

    /** Publishes a message to queues only. The listener receives each result, possibly during this call. */
    public void publishInOrder(PublishPath path, RoutedMessage routed, boolean isRedelivered, CopyListener listener) {
        Outcome outcome = new Outcome(routed.destinationCount(), ignored -> {});
        outcome.listener = listener;
        waiting.add(new PendingPublish(path, routed, isRedelivered, outcome));
        sendWaiting();
    }

    /** Sends the waiting messages. Not reentrant: a queue may respond during a send, and trigger a new publish. */
    private void sendWaiting() {
        if (isSending) {
            return;
        }
        isSending = true;
        try {
            while (!waiting.isEmpty() && tryReserve(waiting.element().routed)) {
                send(waiting.remove());
            }
        } finally {
            isSending = false;
        }
        if (isClosing && waiting.isEmpty()) {
            isClosing = false;
            targets.close(this);
        }
    }

    /** Reserves memory for a message's copies. On false, {@link #sendWaiting} is called again later. */
    private boolean tryReserve(RoutedMessage routed) {
        if (routed.destinationCount() <= 1) {
            return true;
        } else if (reservation == null) {
            if (memory().isStalledLimitReached() && routed.isStalled()) {
                return false;
            }
            reservation = memory().reserveCopies(PublishMemory.copyCost(routed));
            if (reservation != null) {
                reservation.thenRun(executor.withErrorHandling(this::sendWaiting));
            }
        } else if (reservation.isDone()) {
            reservation = null;
        }
        return reservation == null;
    }

    private PublishMemory memory() {
        if (memory == null) {
            memory = new PublishMemory(pool, executor);
        }
        return memory;
    }

    private void send(PendingPublish next) {
        Outcome outcome = next.outcome;
        bypassesDeduplication = source == null && !next.path.isDeduplicated(); // dead letters are never checked
        if (next.routed.destinationCount() > 1) {
            outcome.charge = memory().charge(0, next.routed, true, next.routed.isStalled());
        }
        RoutedMessage routed = outcome.listener == null ? next.routed : abortOutOfOrder(next, outcome.listener);
        next.path.send(this, (queue, message) -> registerCopy(outcome, queue), routed, next.isRedelivered);
        if (next.routed.destinationCount() == 0) {
            outcome.onDone.accept(List.of());
        }
    }

    /** Returns the message with the queues that remain. */
    private RoutedMessage abortOutOfOrder(PendingPublish next, CopyListener listener) {
        List<QueueHandle> queues = new ArrayList<>(next.routed.queues().size());
        for (QueueHandle queue : next.routed.queues()) {
            if (listener.isInOrder(queue)) {
                queues.add(queue);
            } else {
                onPublishResult(registerCopy(next.outcome, queue), PublishOutcome.OUT_OF_ORDER);
            }
        }
        return new RoutedMessage(next.routed.message(), queues);
    }

    /** Publishes the messages and closes. Returns one refusal per refused message. May be called from any thread. */
    public CompletionStage<List<Refusal>> publishAndClose(
            PublishPath path, List<RoutedMessage> batch, boolean isRedelivered) {
        CompletionStage<List<Refusal>> refused = CompletableFuture.completedFuture(new ArrayList<>());
        for (RoutedMessage message : batch) {
            CompletableFuture<List<Refusal>> result = new CompletableFuture<>();
            executor.execute(() -> publish(path, message, isRedelivered, result::complete));
            refused = refused.thenCombine(result, (all, refusals) -> {
                refusals.stream().limit(1).forEach(all::add);
                return all;
            });
        }
        return refused.whenCompleteAsync((all, error) -> close(), executor);
    }

    /** Acks messages by id. The result is true if they have been permanently removed from the queue. */
    public CompletionStage<Boolean> settle(QueueHandle queue, IdRangeSet ids) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        queue.settle(
                this,
                registerCopy(
                        new Outcome(1, refusals -> result.complete(refusals.isEmpty() || queue.isDeleted())), queue),
                ids);
        return result;
    }

    private long registerCopy(Outcome outcome, @Nullable QueueHandle queue) {
        if (queue != null) {
            targets.add(queue);
        }
        inFlight.put(++lastNumber, new InFlightCopy(outcome, queue));
        return lastNumber;
    }

    @Override
    public void onPublishResult(long number, PublishOutcome result) {
        InFlightCopy copy = inFlight.remove(number);
        if (copy == null) {
            return;
        }
        copy.releaseMemory();
        if (copy.queue != null) {
            copy.outcome.record(copy.queue, copy.queue.isDeleted() ? PublishOutcome.DELETED : result);
        }
        if (--copy.outcome.pending == 0) {
            copy.outcome.onDone.accept(copy.outcome.refusals);
        }
        if (reservation == null) {
            sendWaiting();
        }
    }

    /**
     * Withdraws the unconfirmed copies for a queue, and reports them as refused. The queue may have them or not. Only for
     * a publisher that {@link #isResentByOthers}, because queues keep the publishes of others.
     */
    public void abort(QueueHandle queue) {
        List<Long> numbers = inFlight.entrySet().stream()
                .filter(entry -> queue.equals(entry.getValue().queue))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        queue.onPublisherClosed(this);
        numbers.forEach(number -> onPublishResult(number, PublishOutcome.UNAVAILABLE));
    }

    /** Changes {@link #isOrdered}. Queues read it once, so a change {@linkplain #abort aborts} all that is in flight. */
    public void setOrdered(boolean ordered) {
        if (isOrdered != ordered) {
            isOrdered = ordered;
            targets.toList().forEach(this::abort);
        }
    }

    @Override
    public boolean isOrdered() {
        return isOrdered;
    }

    @Override
    public void onQueueStalled() {
        InFlightCopy unmoved = inFlight.get(firstUnmovedNumber);
        if (memory == null || lastStalledNumber == lastNumber || (unmoved != null && !unmoved.moveToStalled())) {
            return;
        }
        for (Map.Entry<Long, InFlightCopy> entry : inFlight.entrySet()) {
            if (!entry.getValue().moveToStalled()) {
                firstUnmovedNumber = entry.getKey();
                return;
            }
        }
        lastStalledNumber = lastNumber;
    }

    /**
     * Closes the publisher, and notifies its queues once the waiting messages are sent. If another publisher will
     * resend the messages, they are dropped instead, and outstanding responses are ignored.
     */
    public void close() {
        if (isResentByOthers) {
            inFlight.values().forEach(InFlightCopy::releaseMemory);
            inFlight.clear();
            waiting.clear();
            if (reservation != null) {
                reservation.cancel(false);
                reservation = null;
            }
        }
        if (memory != null) {
            memory.close();
        }
        isClosing = true;
        sendWaiting();
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public boolean bypassesDeduplication() {
        return bypassesDeduplication;
    }

    @Override
    public boolean isResentByOthers() {
        return isResentByOthers;
    }

    @Override
    public @Nullable DeadLetterSource deadLetterSource() {
        return source;
    }

    @Override
    public MessageOutcome ackOutcome() {
        return ackOutcome;
    }
}
