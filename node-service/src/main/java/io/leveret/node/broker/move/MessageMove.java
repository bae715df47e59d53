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
 * One move, round by round. A message is acked only after all its destinations have confirmed it. So whatever fails,
 * it is in its queue, or in the destinations, or in both.
 *
 * <pre>
 * take ──► publish ──► ack the confirmed ones ──► wait until the acks are committed ──┐
 *  ▲                                                                                  │
 *  └──────────────────────────────────────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>Messages that cannot move stay unacked until the end, so that those behind them get their turn. Owned by the
 * executor of its publisher.
 */
final class MessageMove {
    private static final Logger LOG = LoggerFactory.getLogger(MessageMove.class);
    private static final String SOURCE_DELETED = "the queue was deleted with its remaining messages";
    private static final long ALARM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final String NO_MEMORY = "other moves, restores and replication links hold all memory for such jobs";

    private final QueueHandle source;
    private final DestinationResolver destinations;
    private final MoveSender sender;
    private final ConfirmAggregator confirms;
    private final MessagePool.Share memory;
    private final MoveCounters tally;
    private final PublishPath path;
    private final Supplier<@Nullable String> refusal;
    private final SerialExecutor executor;
    private MoveSource taker;
    private boolean isCancelled;

    /** @param refusal why the author may not move these messages any more; null while the author may */
    MessageMove(
            QueueHandle source,
            DestinationResolver destinations,
            ConfirmAggregator confirms,
            MessagePool.Share memory,
            MoveCounters tally,
            Supplier<@Nullable String> refusal) {
        this.source = source;
        this.destinations = destinations;
        this.sender = new MoveSender(destinations, confirms);
        this.confirms = confirms;
        this.memory = memory;
        this.tally = tally;
        this.path = destinations.path();
        this.refusal = refusal;
        this.executor = confirms.executor();
        this.taker = new MoveSource(source, executor, memory);
    }

    /** Any thread. */
    void start() {
        executor.execute(this::open);
    }

    /** Any thread. A round that is published already is completed, so that no message is in two queues. */
    void cancel() {
        executor.execute(() -> {
            isCancelled = true;
            taker.endRound();
        });
    }

    /** Any thread. */
    boolean isFrom(QueueName queue) {
        return source.name().equals(queue);
    }

    /** Any thread. */
    MoveView view() {
        return tally.view();
    }

    private void open() {
        after(taker.open(), opened -> next());
    }

    private void next() {
        memory.releaseAll();
        String alarm = path.blockedBy();
        String blocked = alarm != null ? "publishers are blocked: " + alarm : taker.hasRoom() ? null : NO_MEMORY;
        String refused = refusal.get();
        tally.show(MoveView.RUNNING, blocked);
        if (tally.left() == 0) {
            end(MoveView.DONE, null);
        } else if (isCancelled) {
            end(MoveView.CANCELLED, null);
        } else if (destinations.isDeleted(source)) {
            end(MoveView.DONE, SOURCE_DELETED);
        } else if (refused != null) {
            end(MoveView.FAILED, refused);
        } else if (blocked != null) {
            executor.schedule(this::next, ALARM_CHECK_NANOS);
        } else if (taker.isLeaderGone()) {
            taker = new MoveSource(source, executor, memory);
            tally.forgetKept();
            open();
        } else {
            after(taker.take(tally.left()), this::taken);
        }
    }

    private void taken(List<Delivery> round) {
        if (isCancelled || taker.isLeaderGone()) {
            next();
        } else if (round.isEmpty()) {
            end(MoveView.DONE, destinations.isDeleted(source) ? SOURCE_DELETED : null);
        } else {
            after(sender.send(round), this::sent);
        }
    }

    private void sent(List<MoveSender.SendResult> round) {
        List<Delivery> confirmed = new ArrayList<>();
        List<String> obstacles = new ArrayList<>();
        boolean hasOneDestination = view().request().destination() != null;
        for (MoveSender.SendResult each : round) {
            String obstacle = each.way().obstacle();
            if (obstacle == null) {
                confirmed.add(each.delivery());
                tally.moved(each.way().queues());
            } else if (hasOneDestination) {
                obstacles.add(obstacle);
            } else {
                tally.kept(obstacle);
            }
        }
        after(confirms.settle(source, taker.ack(confirmed)), isCommitted -> {
            if (!isCommitted && !destinations.isDeleted(source)) {
                end(
                        MoveView.FAILED,
                        "the queue did not confirm that the last " + confirmed.size()
                                + " moved messages have left it, so it may still have copies of them");
            } else if (obstacles.isEmpty()) {
                next();
            } else {
                end(MoveView.FAILED, obstacles.get(0));
            }
        });
    }

    /** A failure of the stage or of the step ends this move, and harms nothing else on the executor. */
    private <T> void after(CompletionStage<T> stage, Consumer<T> step) {
        stage.thenAcceptAsync(step, executor)
                .whenCompleteAsync(
                        (nothing, fault) -> {
                            if (fault != null && destinations.isDeleted(source)) {
                                end(MoveView.DONE, SOURCE_DELETED);
                            } else if (fault != null) {
                                Throwable cause = Objects.requireNonNullElse(fault.getCause(), fault);
                                if (!(cause instanceof QueueUnavailableException)) {
                                    LOG.error("moving messages from queue {} failed", source.name(), cause);
                                }
                                end(MoveView.FAILED, String.valueOf(cause.getMessage()));
                            }
                        },
                        executor);
    }

    private void end(String state, @Nullable String reason) {
        confirms.close();
        memory.close();
        taker.close(() -> {
            tally.show(state, reason);
            LOG.info(
                    "move {} from queue {} has ended after {} messages: {}",
                    view().id(),
                    source.name(),
                    view().moved(),
                    reason == null ? state : reason);
        });
    }
}
