package io.leveret.node.control.resource;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.Routed;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Publishes the messages of one request, and counts the answers. Used once. Owned by its executor. */
final class RequestPublisher implements Publisher {
    private final SerialExecutor executor;
    private final long serial;
    private final CompletableFuture<Integer> done = new CompletableFuture<>();
    private int left;
    private int refused;

    RequestPublisher(SerialExecutor executor, long serial) {
        this.executor = executor;
        this.serial = serial;
    }

    /** Any thread. Completes when every queue has answered, with true when all of them hold the message. */
    CompletionStage<Boolean> publish(Routed routed) {
        List<QueueHandle> queues = routed.queues();
        return send(queues, queues.size(), i -> queues.get(i).publish(this, 1, routed.message()))
                .thenApply(refusals -> refusals == 0);
    }

    /**
     * Publishes a page of a backup, marked as redelivered, because the cluster that it comes from may have delivered any
     * of it. Any thread. Completes when the queue has answered all messages, with the number that it refused.
     */
    CompletionStage<Integer> publishAgain(QueueHandle queue, List<Message> messages) {
        return send(List.of(queue), messages.size(), i -> queue.publishAgain(this, i + 1L, messages.get(i)));
    }

    private CompletionStage<Integer> send(List<QueueHandle> queues, int count, IntConsumer publish) {
        if (count == 0) {
            return CompletableFuture.completedFuture(0);
        }
        executor.execute(() -> {
            left = count;
            IntStream.range(0, count).forEach(publish);
        });
        return done.whenCompleteAsync(
                (result, fault) -> queues.forEach(queue -> queue.publisherClosed(this)), executor);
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
    public void answered(long number, boolean isConfirmed) {
        refused += isConfirmed ? 0 : 1;
        if (--left == 0) {
            done.complete(refused);
        }
    }
}
