package io.leveret.node.control.resource;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Publishes one page of a backup to its queue, past the exchanges. The messages are marked as redelivered, because the
 * cluster that they come from may have delivered any of them. Owned by its executor.
 */
final class PagePublisher implements Publisher {
    private final SerialExecutor executor;
    private final long serial;
    private final CompletableFuture<Integer> done = new CompletableFuture<>();
    private int left;
    private int refused;

    PagePublisher(SerialExecutor executor, long serial) {
        this.executor = executor;
        this.serial = serial;
    }

    /** Any thread. Completes when the queue has answered all messages, with the number that it refused. */
    CompletionStage<Integer> publish(QueueHandle queue, List<Message> messages) {
        if (messages.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        executor.execute(() -> {
            left = messages.size();
            for (int i = 0; i < messages.size(); i++) {
                queue.publishAgain(this, i + 1L, messages.get(i));
            }
        });
        return done.whenCompleteAsync((result, fault) -> queue.publisherClosed(this), executor);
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
