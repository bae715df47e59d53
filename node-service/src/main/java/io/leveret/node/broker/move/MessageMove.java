package io.leveret.node.broker.move;

import io.leveret.model.QueueName;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.move.MoveSource.Delivery;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves messages from one queue to others, in batches. A message is acked only after all its destinations have
 * confirmed it, so after any failure it is in the source queue, in the destinations, or in both.
 *
 * <pre>
 * take ──► publish ──► ack the confirmed ones ──► wait until the acks are committed ──┐
 *  ▲                                                                                  │
 *  └──────────────────────────────────────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>Messages that cannot be moved stay unacked until the move ends, so that they do not block later ones. A move keeps
 * no durable state, so it ends with its node. A shovel would not do: it drops unroutable messages, overfills drop-head
 * queues, and triggers auto-delete. Owned by the publisher's executor.
 */
final class MessageMove {
    private static final Logger LOG = LoggerFactory.getLogger(MessageMove.class);
    private static final String SOURCE_DELETED = "the queue was deleted with its remaining messages";
    private static final long ALARM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final String NO_MEMORY = "other moves, restores and replication links hold all memory for such jobs";

    private final QueueHandle source;
    private final DestinationResolver resolver;
    private final MoveSender sender;
    private final ConfirmAggregator confirms;
    private final MessagePool.Share memory;
    private final MoveCounters counters;
    private final PublishPath publishPath;
    private final Supplier<@Nullable String> permissionCheck;
    private final SerialExecutor executor;
    private MoveSource moveSource;
    private boolean isCancelled;

    /** {@code permissionCheck} returns the reason why the user may no longer move these messages, or null. */
    MessageMove(
            QueueHandle source,
            DestinationResolver resolver,
            ConfirmAggregator confirms,
            MessagePool.Share memory,
            MoveCounters counters,
            Supplier<@Nullable String> permissionCheck) {
        this.source = source;
        this.resolver = resolver;
        this.sender = new MoveSender(resolver, confirms);
        this.confirms = confirms;
        this.memory = memory;
        this.counters = counters;
        this.publishPath = resolver.publishPath();
        this.permissionCheck = permissionCheck;
        this.executor = confirms.executor();
        this.moveSource = new MoveSource(source, executor, memory);
    }

    /** Starts the move. May be called from any thread. */
    void start() {
        executor.execute(this::open);
    }

    /** Cancels the move. A batch in flight is completed first, so that no message is duplicated. Thread-safe. */
    void cancel() {
        executor.execute(() -> {
            isCancelled = true;
            moveSource.completeBatch();
        });
    }

    /** Returns whether this move takes messages from the given queue. May be called from any thread. */
    boolean hasSource(QueueName queue) {
        return source.name().equals(queue);
    }

    /** Returns the latest progress. May be called from any thread. */
    MoveView view() {
        return counters.view();
    }

    private void open() {
        whenDone(moveSource.open(), ignored -> startNextBatch());
    }

    private void startNextBatch() {
        memory.releaseAll();
        String alarm = publishPath.blockedReason();
        String blocker =
                alarm != null ? "publishers are blocked: " + alarm : moveSource.hasCapacity() ? null : NO_MEMORY;
        String denial = permissionCheck.get();
        counters.updateView(MoveView.RUNNING, blocker);
        if (counters.remaining() == 0) {
            finish(MoveView.DONE, null);
        } else if (isCancelled) {
            finish(MoveView.CANCELLED, null);
        } else if (resolver.isDeleted(source)) {
            finish(MoveView.DONE, SOURCE_DELETED);
        } else if (denial != null) {
            finish(MoveView.FAILED, denial);
        } else if (blocker != null) {
            executor.schedule(this::startNextBatch, ALARM_CHECK_NANOS);
        } else if (moveSource.isLeaderGone()) {
            moveSource = new MoveSource(source, executor, memory);
            counters.resetSkipped();
            open();
        } else {
            whenDone(moveSource.fetchBatch(counters.remaining()), this::onBatchFetched);
        }
    }

    private void onBatchFetched(List<Delivery> batch) {
        if (isCancelled || moveSource.isLeaderGone()) {
            startNextBatch();
        } else if (batch.isEmpty()) {
            finish(MoveView.DONE, resolver.isDeleted(source) ? SOURCE_DELETED : null);
        } else {
            whenDone(sender.send(batch), this::onBatchSent);
        }
    }

    private void onBatchSent(List<MoveSender.SendResult> batch) {
        List<Delivery> confirmed = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        boolean hasOneDestination = view().request().destination() != null;
        for (MoveSender.SendResult result : batch) {
            String failure = result.route().failure();
            if (failure == null) {
                confirmed.add(result.delivery());
                counters.recordMoved(result.route().queues());
            } else if (hasOneDestination) {
                failures.add(failure);
            } else {
                counters.recordSkipped(failure);
            }
        }
        whenDone(confirms.settle(source, moveSource.ack(confirmed)), isCommitted -> {
            if (!isCommitted && !resolver.isDeleted(source)) {
                finish(
                        MoveView.FAILED,
                        "the queue did not confirm that the last " + confirmed.size()
                                + " moved messages have left it, so it may still have copies of them");
            } else if (failures.isEmpty()) {
                startNextBatch();
            } else {
                finish(MoveView.FAILED, failures.get(0));
            }
        });
    }

    /** Runs the step when the stage completes. If either fails, only this move is aborted. */
    private <T> void whenDone(CompletionStage<T> stage, Consumer<T> step) {
        stage.thenAcceptAsync(step, executor)
                .whenCompleteAsync(
                        (ignored, error) -> {
                            if (error != null && resolver.isDeleted(source)) {
                                finish(MoveView.DONE, SOURCE_DELETED);
                            } else if (error != null) {
                                Throwable cause = Objects.requireNonNullElse(error.getCause(), error);
                                if (!(cause instanceof QueueUnavailableException)) {
                                    LOG.error("moving messages from queue {} failed", source.name(), cause);
                                }
                                finish(MoveView.FAILED, String.valueOf(cause.getMessage()));
                            }
                        },
                        executor);
    }

    private void finish(String state, @Nullable String reason) {
        confirms.close();
        memory.close();
        moveSource.close(() -> {
            counters.updateView(state, reason);
            LOG.info(
                    "move {} from queue {} has ended after {} messages: {}",
                    view().id(),
                    source.name(),
                    view().moved(),
                    reason == null ? state : reason);
        });
    }
}
