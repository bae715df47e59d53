package io.leveret.node.clients.channel;

import io.leveret.model.Backoff;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.clients.ClientErrorMapper;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a paused consumer has received the deliveries that were in flight. It queries the queue's leader, whose
 * response follows them. A failed query is retried, because the leader may not have seen the pause yet. Owned by the
 * connection's event loop.
 */
final class PauseBarrier {
    private static final Logger LOG = LoggerFactory.getLogger(PauseBarrier.class);
    private static final Backoff BACKOFF_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.SECONDS.toNanos(5));

    private final QueueHandle queue;
    private final SerialExecutor executor;
    private final String consumerId;
    private final BooleanSupplier isConsumerGone;
    private final Runnable onDone;
    /** Created by the first failure, because a consumer may be paused for every message. */
    private @Nullable ConditionLog failureLog;

    private long retries;

    /** @param onDone runs once the barrier is passed, or the consumer is gone */
    PauseBarrier(
            QueueHandle queue,
            SerialExecutor executor,
            String consumerId,
            BooleanSupplier isConsumerGone,
            Runnable onDone) {
        this.queue = queue;
        this.executor = executor;
        this.consumerId = consumerId;
        this.isConsumerGone = isConsumerGone;
        this.onDone = onDone;
    }

    /** Sends the query behind the pause, which leaves at the end of the batch. */
    void start() {
        // Unlike counts(), this query does not wait behind publishes under back-pressure.
        executor.atEndOfBatch(
                () -> queue.demand(null).whenCompleteAsync((demand, failure) -> onResponse(failure), executor));
    }

    private void onResponse(@Nullable Throwable failure) {
        if (isConsumerGone.getAsBoolean()) {
            onDone.run();
        } else if (failure == null) {
            if (failureLog != null) {
                failureLog.resolve("consumer {} no longer waits for the leader of queue {}", consumerId, queue.name());
            }
            onDone.run();
        } else {
            if (failureLog == null) {
                failureLog = new ConditionLog(LOG);
            }
            failureLog.report(
                    "consumer {} stays paused until the leader of queue {} responds: {}",
                    consumerId,
                    queue.name(),
                    ClientErrorMapper.unwrap(failure).getMessage());
            executor.schedule(this::start, BACKOFF_NANOS.delay(retries++));
        }
    }
}
