package io.leveret.node.broker.move;

import io.leveret.model.QueueName;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.move.MoveSource.Delivery;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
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
 * <p>Batches come from the head of the queue ({@link MoveSource}), or from a search ({@link SelectedSource}). A dry run
 * resolves the destinations of its messages, and neither takes nor publishes them.
 *
 * <p>Messages from the head that cannot be moved stay unacked until the move ends, so that they do not block later ones. A move keeps
 * no durable state, so it ends with its node. A shovel would not do: it drops unroutable messages, overfills drop-head
 * queues, and triggers auto-delete. Owned by the publisher's executor.
 */
final class MessageMove {
    private static final Logger LOG = LoggerFactory.getLogger(MessageMove.class);
    private static final String SOURCE_DELETED = "the queue was deleted with its remaining messages";
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final QueueHandle source;
    private final MoveSubject.Backlog backlog;
    private final DestinationResolver resolver;
    private final MoveSender sender;
    private final ConfirmAggregator confirms;
    private final MessagePool.Share memory;
    private final MoveCounters counters;
    private final PublishPath publishPath;
    private final Supplier<@Nullable String> permissionCheck;
    private final SerialExecutor executor;
    private final MoveRequest request;
    private final NodeClock clock;
    private final MoveThrottle throttle;
    private final @Nullable SelectedSource selected;
    private final CompletableFuture<MoveView> result = new CompletableFuture<>();
    private MoveSource moveSource;
    private boolean isCancelled;

    /** {@code permissionCheck} returns the reason why the user may no longer move these messages, or null. */
    MessageMove(
            MoveSubject subject,
            DestinationResolver resolver,
            ConfirmAggregator confirms,
            MoveContext context,
            MoveCounters counters,
            Supplier<@Nullable String> permissionCheck) {
        this.source = subject.queue();
        this.backlog = subject.backlog();
        this.request = counters.view().request();
        this.resolver = resolver;
        this.sender = new MoveSender(resolver, confirms, request.isDryRun());
        this.confirms = confirms;
        this.memory = context.memory();
        this.counters = counters;
        this.publishPath = resolver.publishPath();
        this.permissionCheck = permissionCheck;
        this.executor = context.executor();
        this.clock = context.clock();
        this.throttle = new MoveThrottle(request.isDryRun() ? null : request.rate());
        MoveSubject.Selection selection = subject.selection();
        this.selected = selection == null ? null : new SelectedSource(selection, source.name(), counters, context);
        this.moveSource = new MoveSource(source, backlog, executor, memory);
    }

    /** Starts the move, and completes with its final state. May be called from any thread. */
    CompletionStage<MoveView> start() {
        executor.execute(selected == null ? this::open : this::startNextBatch);
        return result;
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
        whenDone(moveSource.open(confirms.ackOutcome()), ignored -> startNextBatch());
    }

    private void startNextBatch() {
        memory.releaseAll();
        String blocker = findBlocker();
        String denial = permissionCheck.get();
        counters.updateView(MoveView.RUNNING, blocker == null && selected != null ? selected.waitReason() : blocker);
        if (counters.remaining() == 0 || (selected != null && selected.isExhausted())) {
            finish(MoveView.DONE, counters.describeMissed());
        } else if (isCancelled) {
            finish(MoveView.CANCELLED, null);
        } else if (resolver.isDeleted(source)) {
            finish(MoveView.DONE, SOURCE_DELETED);
        } else if (denial != null) {
            finish(MoveView.FAILED, denial);
        } else if (blocker != null) {
            pause(RECHECK_NANOS);
        } else if (moveSource.isLeaderGone()) {
            moveSource = new MoveSource(source, backlog, executor, memory);
            counters.resetSkipped();
            open();
        } else {
            fetchBatch();
        }
    }

    private void pause(long delayNanos) {
        moveSource.returnNewer(() -> executor.schedule(this::startNextBatch, delayNanos));
    }

    /** Returns why the move must wait, or null. An alarm does not stop deletions, which may be what ends it. */
    private @Nullable String findBlocker() {
        boolean publishes = !request.isDryRun() && !request.action().equals(MoveRequest.DELETE);
        String alarm = publishes ? publishPath.blockedReason() : null;
        if (alarm != null) {
            return "publishers are blocked: " + alarm;
        }
        return selected != null || moveSource.hasCapacity() ? null : MoveContext.NO_MEMORY;
    }

    private void fetchBatch() {
        long nowNanos = clock.nanoTime();
        long delayNanos = throttle.delayNanos(nowNanos);
        if (delayNanos > 0) {
            pause(delayNanos);
            return;
        }
        int limit = (int) Math.min(counters.remaining(), throttle.maxBatchSize());
        whenDone(selected == null ? moveSource.fetchBatch(limit) : selected.fetchBatch(limit), batch -> {
            throttle.onBatch(batch.size(), nowNanos);
            onBatchFetched(batch);
        });
    }

    private void onBatchFetched(List<Delivery> batch) {
        if (isCancelled && !batch.isEmpty()) {
            finish(MoveView.CANCELLED, null);
        } else if (isCancelled || moveSource.isLeaderGone()) {
            startNextBatch();
        } else if (!batch.isEmpty()) {
            whenDone(sender.send(batch), this::onBatchSent);
        } else if (selected == null) {
            finish(MoveView.DONE, resolver.isDeleted(source) ? SOURCE_DELETED : null);
        } else if (selected.waitReason() == null) {
            startNextBatch();
        } else {
            memory.releaseAll();
            executor.schedule(this::startNextBatch, RECHECK_NANOS);
        }
    }

    private void onBatchSent(List<MoveSender.SendResult> batch) {
        List<Delivery> confirmed = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        boolean hasOneDestination = request.destination() != null;
        for (MoveSender.SendResult result : batch) {
            String failure = result.route().failure();
            if (failure == null) {
                confirmed.add(result.delivery());
                counters.recordMoved(result.route().queues());
            } else if (hasOneDestination) {
                failures.add(failure);
            } else {
                counters.recordSkipped(failure, 1);
            }
        }
        CompletionStage<Boolean> removal = request.isDryRun()
                ? CompletableFuture.completedFuture(true)
                : confirms.settle(source, selected == null ? moveSource.ack(confirmed) : selected.ack(confirmed));
        whenDone(removal, isCommitted -> {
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
                                if (!(cause instanceof QueueUnavailableException
                                        || cause instanceof RejectedExecutionException)) {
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
        Runnable onClosed = () -> {
            counters.updateView(state, reason);
            result.complete(view());
            LOG.info(
                    "{} {} from queue {} has ended after {} messages: {}",
                    request.isDryRun() ? "dry run" : "move",
                    view().id(),
                    source.name(),
                    view().moved(),
                    reason == null ? state : reason);
        };
        if (selected == null) {
            moveSource.close(onClosed);
        } else {
            selected.giveBack().whenCompleteAsync((ignored, error) -> onClosed.run(), executor);
        }
    }
}
