package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RunSet;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.UsedQueues;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** A publisher whose answers are stages. Owned by its executor, on which the stages complete. */
public final class Confirms implements Publisher {
    private final SerialExecutor executor;
    private final long serial;
    private final Map<Long, CompletableFuture<Boolean>> unanswered = new HashMap<>();
    private final UsedQueues used = new UsedQueues();
    private long lastNumber;

    public Confirms(SerialExecutor executor, long serial) {
        this.executor = executor;
        this.serial = serial;
    }

    /** @return whether the queue has confirmed the message */
    public CompletableFuture<Boolean> publish(QueueHandle queue, Message message, boolean isRedelivered) {
        return isRedelivered
                ? ask(queue, number -> queue.publishAgain(this, number, message))
                : ask(queue, number -> queue.publish(this, number, message));
    }

    /** @return whether the messages have left the queue for good */
    public CompletableFuture<Boolean> settle(QueueHandle queue, RunSet ids) {
        return ask(queue, number -> queue.settle(this, number, ids));
    }

    private CompletableFuture<Boolean> ask(QueueHandle queue, LongConsumer send) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        used.add(queue);
        unanswered.put(++lastNumber, answer);
        send.accept(lastNumber);
        return answer;
    }

    public void close() {
        used.close(this);
    }

    @Override
    public void answered(long number, boolean isConfirmed) {
        CompletableFuture<Boolean> answer = unanswered.remove(number);
        if (answer != null) {
            answer.complete(isConfirmed);
        }
    }

    @Override
    public long channelSerial() {
        return serial;
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }
}
