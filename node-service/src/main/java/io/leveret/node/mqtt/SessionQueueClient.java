package io.leveret.node.mqtt;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.runtime.SerialExecutor;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Acks and looks up the messages of a session's queue by id, whichever node leads it. It retries until it is closed,
 * and has one batch of acks in flight. Owned by the connection's executor. Holds an entry per packet id for QoS 2.
 */
final class SessionQueueClient implements Publisher {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final QueueHandle queue;
    private final SerialExecutor executor;
    private final Consumer<IdRangeSet> onGone;
    private Map<MessageId, Runnable> waiting = new LinkedHashMap<>(2);
    private Map<MessageId, Runnable> inFlight = Map.of();
    private long lastNumber;
    private boolean isClosed;

    /** @param onGone is told first of the messages that have left the queue, after any delivery of them */
    SessionQueueClient(QueueHandle queue, SerialExecutor executor, Consumer<IdRangeSet> onGone) {
        this.queue = queue;
        this.executor = executor;
        this.onGone = onGone;
    }

    /** Acks a message. The callback runs when that is on disk on all in-sync replicas. */
    void remove(MessageId id, Runnable onRemoved) {
        if (waiting.isEmpty() && inFlight.isEmpty()) {
            executor.atEndOfBatch(this::sendBatch);
        }
        waiting.put(id, onRemoved);
    }

    private void sendBatch() {
        if (inFlight.isEmpty() && !waiting.isEmpty()) {
            inFlight = waiting;
            waiting = new LinkedHashMap<>(2);
            settle(inFlightIds());
        }
    }

    private IdRangeSet inFlightIds() {
        return IdRangeSet.of(inFlight.keySet().toArray(MessageId[]::new));
    }

    private void settle(IdRangeSet ids) {
        if (!isClosed) {
            queue.settle(this, ++lastNumber, ids);
        }
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public void onPublishResult(long number, PublishOutcome outcome) {
        if (outcome.isConfirmed()) {
            executor.execute(this::onRemoved);
        } else {
            executor.schedule(this::retry, RETRY_NANOS);
        }
    }

    private void onRemoved() {
        if (!isClosed) {
            Map<MessageId, Runnable> removed = inFlight;
            onGone.accept(inFlightIds());
            inFlight = Map.of();
            removed.values().forEach(Runnable::run);
            sendBatch();
        }
    }

    /** Omits the absent messages, because a leader refuses the ids that an unclean promotion has lost. */
    private void retry() {
        findPresent(inFlightIds(), this::settle);
    }

    /** Reports those of the awaited messages that leave the queue, until none is awaited. */
    void watch(Supplier<IdRangeSet> awaited, Consumer<IdRangeSet> onDeparted) {
        IdRangeSet ids = awaited.get();
        if (!ids.isEmpty()) {
            findPresent(ids, present -> {
                IdRangeSet departed = ids.minus(present);
                onGone.accept(departed);
                onDeparted.accept(departed);
                executor.schedule(() -> watch(awaited, onDeparted), RETRY_NANOS);
            });
        }
    }

    private void findPresent(IdRangeSet ids, Consumer<IdRangeSet> onResult) {
        if (!isClosed) {
            queue.findPresent(ids)
                    .whenComplete((present, error) -> executor.execute(() -> {
                        if (error != null) {
                            executor.schedule(() -> findPresent(ids, onResult), RETRY_NANOS);
                        } else if (!isClosed) {
                            onResult.accept(present);
                        }
                    }));
        }
    }

    void close() {
        sendBatch();
        isClosed = true;
        queue.onPublisherClosed(this);
    }
}
