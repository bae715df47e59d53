package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.queue.DeadLetterSource;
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
 * Every publisher but a channel, as the queues see it. It combines their answers into one for each message: the queues
 * that refused it, so none for a confirm. Owned by its executor.
 *
 * <p>Bound: its user accounts for the messages. A message for several queues waits until its copies are reserved in {@link
 * PublishMemory}, and later ones wait behind it.
 */
public final class ConfirmAggregator implements Publisher {
    private final SerialExecutor executor;
    private final MessagePool pool;
    private final boolean isContinuedByOthers;
    private final @Nullable DeadLetterSource source;
    private final Map<Long, InFlightCopy> unanswered = new HashMap<>();
    private final PublishTargets used = new PublishTargets();
    private final ArrayDeque<PendingPublish> waiting = new ArrayDeque<>(0);
    /** Created for the first fanout, because every queue leader has a publisher for dead letters. */
    private @Nullable PublishMemory memory;

    private @Nullable CompletableFuture<Void> reservation;
    private long lastNumber;
    private long lastStalledNumber;
    /** The copy that last failed to move. It is retried first, so that each stalled queue does not cause a scan. */
    private long unmovedNumber;

    private boolean isSending;
    private boolean isClosing;

    ConfirmAggregator(
            SerialExecutor executor, MessagePool pool, boolean isContinuedByOthers, @Nullable DeadLetterSource source) {
        this.executor = executor;
        this.pool = pool;
        this.isContinuedByOthers = isContinuedByOthers;
        this.source = source;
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

    private record PendingPublish(PublishPath path, RoutedMessage routed, boolean isRepeated, Outcome outcome) {}

    private static final class Outcome {
        private final Consumer<List<QueueHandle>> whenAnswered;
        private final List<QueueHandle> refusing = new ArrayList<>();
        private int left;
        private @Nullable Charge charge;

        Outcome(int left, Consumer<List<QueueHandle>> whenAnswered) {
            this.left = left;
            this.whenAnswered = whenAnswered;
        }
    }

    /** @param whenAnswered gets the refusing queues, now or later */
    public void publish(
            PublishPath path, RoutedMessage routed, boolean isRepeated, Consumer<List<QueueHandle>> whenAnswered) {
        waiting.add(new PendingPublish(path, routed, isRepeated, new Outcome(routed.receivers(), whenAnswered)));
        sendWaiting();
    }

    /** Not reentrant, because a queue may respond, and the user publish again, while a message is being sent. */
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
            used.close(this);
        }
    }

    /** After false, {@link #sendWaiting} runs again when the copies are reserved, or a queue responds. */
    private boolean tryReserve(RoutedMessage routed) {
        if (routed.receivers() <= 1) {
            return true;
        } else if (reservation == null) {
            if (memory().isStalledLimitReached() && routed.isStalled()) {
                return false;
            }
            reservation = memory().reserveCopies(PublishMemory.copyCost(routed));
            if (reservation != null) {
                reservation.thenRun(executor.contained(this::sendWaiting));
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
        if (next.routed.receivers() > 1) {
            outcome.charge = memory().charge(0, next.routed, true, next.routed.isStalled());
        }
        next.path.send(this, (queue, message) -> expect(outcome, queue), next.routed, next.isRepeated);
        if (next.routed.receivers() == 0) {
            outcome.whenAnswered.accept(List.of());
        }
    }

    /** Publishes the messages of one request, and closes. Any thread. @return how many were refused */
    public CompletionStage<Integer> publishAndClose(
            PublishPath path, List<RoutedMessage> messages, boolean isRepeated) {
        CompletionStage<Integer> refused = CompletableFuture.completedFuture(0);
        for (RoutedMessage each : messages) {
            CompletableFuture<List<QueueHandle>> answer = new CompletableFuture<>();
            executor.execute(() -> publish(path, each, isRepeated, answer::complete));
            refused = refused.thenCombine(answer, (count, refusing) -> refusing.isEmpty() ? count : count + 1);
        }
        return refused.whenCompleteAsync((count, fault) -> close(), executor);
    }

    /** Acks messages by their ids. @return whether they have left the queue for good */
    public CompletionStage<Boolean> settle(QueueHandle queue, IdRangeSet ids) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        queue.settle(this, expect(new Outcome(1, refusing -> answer.complete(refusing.isEmpty())), queue), ids);
        return answer;
    }

    private long expect(Outcome outcome, @Nullable QueueHandle queue) {
        if (queue != null) {
            used.add(queue);
        }
        unanswered.put(++lastNumber, new InFlightCopy(outcome, queue));
        return lastNumber;
    }

    @Override
    public void answered(long number, boolean isConfirmed) {
        InFlightCopy copy = unanswered.remove(number);
        if (copy == null) {
            return;
        }
        if (!isConfirmed && copy.queue != null) {
            copy.outcome.refusing.add(copy.queue);
        }
        copy.releaseMemory();
        if (--copy.outcome.left == 0) {
            copy.outcome.whenAnswered.accept(copy.outcome.refusing);
        }
        if (reservation == null) {
            sendWaiting();
        }
    }

    @Override
    public void onQueueStalled() {
        InFlightCopy unmoved = unanswered.get(unmovedNumber);
        if (memory == null || lastStalledNumber == lastNumber || (unmoved != null && !unmoved.moveToStalled())) {
            return;
        }
        for (Map.Entry<Long, InFlightCopy> each : unanswered.entrySet()) {
            if (!each.getValue().moveToStalled()) {
                unmovedNumber = each.getKey();
                return;
            }
        }
        lastStalledNumber = lastNumber;
    }

    /**
     * Notifies the queues once the waiting messages are sent. If another publisher continues this one, drops them instead, and
     * ignores outstanding responses.
     */
    public void close() {
        if (isContinuedByOthers) {
            unanswered.values().forEach(InFlightCopy::releaseMemory);
            unanswered.clear();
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
    public boolean isContinuedByOthers() {
        return isContinuedByOthers;
    }

    @Override
    public @Nullable DeadLetterSource deadLetterSource() {
        return source;
    }
}
