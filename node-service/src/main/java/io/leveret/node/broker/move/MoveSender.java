package io.leveret.node.broker.move;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.move.DestinationResolver.MoveRoute;
import io.leveret.node.broker.move.MoveSource.Delivery;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.StaleDefinitionsException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Publishes the rounds of a move. A queue that is full or refuses a message gets no later ones, because they would
 * overtake it. Owned by the executor of its publisher.
 */
final class MoveSender {
    private final DestinationResolver destinations;
    private final ConfirmAggregator confirms;

    /** The queues that get nothing more, with the reason. */
    private final Map<QueueHandle, String> closed = new HashMap<>();

    /** The queues of this round that have a length limit. */
    private final Map<QueueHandle, FillLevel> limited = new HashMap<>();

    MoveSender(DestinationResolver destinations, ConfirmAggregator confirms) {
        this.destinations = destinations;
        this.confirms = confirms;
    }

    /** @param way without an obstacle only if all its queues have confirmed the message */
    record SendResult(Delivery delivery, MoveRoute way) {}

    private record FillLevel(QueueSettings settings, long messages, long bytes) {
        FillLevel with(Message message) {
            return new FillLevel(settings, messages + 1, bytes + message.body().length);
        }

        boolean isAllowed() {
            return settings.allows(messages, bytes);
        }
    }

    /** Completes when every message has its answers. */
    CompletionStage<List<SendResult>> send(List<Delivery> round) {
        List<MoveRoute> ways;
        try {
            ways = round.stream().map(each -> destinations.of(each.message())).toList();
        } catch (StaleDefinitionsException e) {
            // A failure only means that the wait goes on.
            return destinations
                    .path()
                    .whenCurrent()
                    .handle((current, failure) -> round)
                    .thenComposeAsync(this::send, confirms.executor());
        }
        limited.clear();
        return all(ways.stream()
                        .flatMap(way -> way.queues().stream())
                        .distinct()
                        .map(this::measure)
                        .toList())
                .thenComposeAsync(
                        measured -> {
                            List<CompletableFuture<SendResult>> answers = new ArrayList<>();
                            for (int i = 0; i < round.size(); i++) {
                                answers.add(publish(round.get(i), ways.get(i)));
                            }
                            return all(answers);
                        },
                        confirms.executor());
    }

    /** A full queue may confirm a message and drop another one for it. So the room is measured before. */
    private CompletableFuture<QueueHandle> measure(QueueHandle queue) {
        QueueSettings settings = destinations.settings(queue.name());
        if (closed.containsKey(queue) || settings.allows(QueueSettings.UNLIMITED, QueueSettings.UNLIMITED)) {
            return CompletableFuture.completedFuture(queue);
        }
        return queue.statistics()
                .thenApplyAsync(
                        figures -> {
                            if (figures == null) {
                                close(queue, "did not report its length");
                            } else {
                                limited.put(queue, new FillLevel(settings, figures.ready(), figures.readyBytes()));
                            }
                            return queue;
                        },
                        confirms.executor())
                .toCompletableFuture();
    }

    private CompletableFuture<SendResult> publish(Delivery delivery, MoveRoute way) {
        Message message = way.message();
        for (QueueHandle each : way.queues()) {
            FillLevel filling = limited.get(each);
            if (filling != null && !filling.with(message).isAllowed()) {
                close(each, "is full");
            }
            String obstacle = closed.get(each);
            if (obstacle != null) {
                return CompletableFuture.completedFuture(new SendResult(delivery, MoveRoute.none(message, obstacle)));
            }
        }
        for (QueueHandle each : way.queues()) {
            limited.computeIfPresent(each, (same, filling) -> filling.with(message));
        }
        CompletableFuture<List<QueueHandle>> answer = new CompletableFuture<>();
        confirms.publish(
                destinations.path(),
                new RoutedMessage(message, way.queues()),
                delivery.isRedelivered(),
                answer::complete);
        return answer.thenApply(refusing -> new SendResult(delivery, answered(way, refusing)));
    }

    private MoveRoute answered(MoveRoute way, List<QueueHandle> refusing) {
        if (!refusing.isEmpty()) {
            return MoveRoute.none(
                    way.message(),
                    close(refusing.get(0), "did not confirm: it is full, or has no leader, or too few mirrors"));
        }
        return destinations.isIntact(way) ? way : MoveRoute.none(way.message(), "the destination was deleted");
    }

    private String close(QueueHandle queue, String why) {
        return closed.computeIfAbsent(queue, same -> "queue '" + queue.name().value() + "' " + why);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> stages) {
        return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> stages.stream().map(CompletableFuture::join).toList());
    }
}
