package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.RunSet;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.UsedQueues;
import io.leveret.node.runtime.SerialExecutor;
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
 * that refused it, so none for a confirm. Owned by its executor. Its user bounds the unanswered messages.
 */
public final class Confirms implements Publisher {
    private final SerialExecutor executor;
    private final long serial;
    private final boolean isContinuedByOthers;
    private final @Nullable DeadLetterSource source;
    private final Map<Long, Copy> unanswered = new HashMap<>();
    private final UsedQueues used = new UsedQueues();
    private long lastNumber;

    Confirms(SerialExecutor executor, long serial, boolean isContinuedByOthers, @Nullable DeadLetterSource source) {
        this.executor = executor;
        this.serial = serial;
        this.isContinuedByOthers = isContinuedByOthers;
        this.source = source;
    }

    private record Copy(Outcome outcome, @Nullable QueueHandle queue) {}

    private static final class Outcome {
        private final Consumer<List<QueueHandle>> whenAnswered;
        private final List<QueueHandle> refusing = new ArrayList<>();
        private int left;

        Outcome(int left, Consumer<List<QueueHandle>> whenAnswered) {
            this.left = left;
            this.whenAnswered = whenAnswered;
        }
    }

    /** @param whenAnswered gets the refusing queues, now or later */
    public void publish(PublishPath path, Routed routed, boolean isRepeated, Consumer<List<QueueHandle>> whenAnswered) {
        Outcome outcome = new Outcome(routed.receivers(), whenAnswered);
        path.send(this, (queue, message) -> expect(outcome, queue), routed, isRepeated);
        if (routed.receivers() == 0) {
            whenAnswered.accept(List.of());
        }
    }

    /** Publishes the messages of one request, and closes. Any thread. @return how many were refused */
    public CompletionStage<Integer> publishAndClose(PublishPath path, List<Routed> messages, boolean isRepeated) {
        CompletionStage<Integer> refused = CompletableFuture.completedFuture(0);
        for (Routed each : messages) {
            CompletableFuture<List<QueueHandle>> answer = new CompletableFuture<>();
            executor.execute(() -> publish(path, each, isRepeated, answer::complete));
            refused = refused.thenCombine(answer, (count, refusing) -> refusing.isEmpty() ? count : count + 1);
        }
        return refused.whenCompleteAsync((count, fault) -> close(), executor);
    }

    /** Acks messages by their ids. @return whether they have left the queue for good */
    public CompletionStage<Boolean> settle(QueueHandle queue, RunSet ids) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        queue.settle(this, expect(new Outcome(1, refusing -> answer.complete(refusing.isEmpty())), queue), ids);
        return answer;
    }

    private long expect(Outcome outcome, @Nullable QueueHandle queue) {
        if (queue != null) {
            used.add(queue);
        }
        unanswered.put(++lastNumber, new Copy(outcome, queue));
        return lastNumber;
    }

    @Override
    public void answered(long number, boolean isConfirmed) {
        Copy copy = unanswered.remove(number);
        if (copy == null) {
            return;
        }
        if (!isConfirmed && copy.queue != null) {
            copy.outcome.refusing.add(copy.queue);
        }
        if (--copy.outcome.left == 0) {
            copy.outcome.whenAnswered.accept(copy.outcome.refusing);
        }
    }

    /** Tells the queues. What others publish again gets no answer any more. */
    public void close() {
        if (isContinuedByOthers) {
            unanswered.clear();
        }
        used.close(this);
    }

    @Override
    public long channelSerial() {
        return serial;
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
