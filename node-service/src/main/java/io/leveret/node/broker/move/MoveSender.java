package io.leveret.node.broker.move;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.move.DestinationResolver.MoveRoute;
import io.leveret.node.broker.move.MoveSource.Delivery;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.ConfirmAggregator.Refusal;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.StaleDefinitionsException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Publishes the batches of a message move. Once a queue is full or refuses a message, it receives no later messages,
 * because they would overtake the refused message. Owned by the publisher's executor.
 */
final class MoveSender {
    private final DestinationResolver resolver;
    private final ConfirmAggregator confirms;
    private final boolean isDryRun;

    /** The queues that receive no more messages, each with the reason. */
    private final Map<QueueHandle, String> excludedQueues = new HashMap<>();

    /** The current length of each of this batch's destination queues that has a length limit. */
    private final Map<QueueHandle, FillLevel> fillLevels = new HashMap<>();

    /** A dry run publishes nothing, and assumes that no consumer makes room in a destination. */
    MoveSender(DestinationResolver resolver, ConfirmAggregator confirms, boolean isDryRun) {
        this.isDryRun = isDryRun;
        this.resolver = resolver;
        this.confirms = confirms;
    }

    /** The result of moving one message. The route holds a failure unless all its queues confirmed the message. */
    record SendResult(Delivery delivery, MoveRoute route) {}

    private record FillLevel(QueueSettings settings, long messages, long bytes) {
        FillLevel plus(Message message) {
            return new FillLevel(settings, messages + 1, bytes + message.body().length);
        }

        boolean isWithinLimits() {
            return settings.allows(messages, bytes);
        }
    }

    /** Publishes a batch. The stage completes when every message has been confirmed or has failed. */
    CompletionStage<List<SendResult>> send(List<Delivery> batch) {
        List<MoveRoute> routes;
        try {
            routes = batch.stream()
                    .map(delivery -> resolver.resolve(delivery.message()))
                    .toList();
        } catch (StaleDefinitionsException e) {
            // Retry once the definitions are up to date. If the wait fails, the retry simply waits again.
            return resolver.publishPath()
                    .whenCurrent()
                    .handle((current, failure) -> batch)
                    .thenComposeAsync(this::send, confirms.executor());
        }
        if (!isDryRun) {
            fillLevels.clear();
        }
        return allAsList(routes.stream()
                        .flatMap(route -> route.queues().stream())
                        .distinct()
                        .map(this::fetchFillLevel)
                        .toList())
                .thenComposeAsync(
                        ignored -> {
                            List<CompletableFuture<SendResult>> results = new ArrayList<>();
                            for (int i = 0; i < batch.size(); i++) {
                                results.add(publish(batch.get(i), routes.get(i)));
                            }
                            return allAsList(results);
                        },
                        confirms.executor());
    }

    /** Fetches the queue's length up front, because a full queue may confirm a message and drop an older one. */
    private CompletableFuture<QueueHandle> fetchFillLevel(QueueHandle queue) {
        QueueSettings settings = resolver.settings(queue.name());
        if (excludedQueues.containsKey(queue)
                || fillLevels.containsKey(queue)
                || settings.allows(QueueSettings.UNLIMITED, QueueSettings.UNLIMITED)) {
            return CompletableFuture.completedFuture(queue);
        }
        return queue.statistics()
                .thenApplyAsync(
                        stats -> {
                            if (stats == null) {
                                exclude(queue, "did not report its length");
                            } else {
                                long count = stats.ready() + stats.retries().count();
                                long bytes =
                                        stats.readyBytes() + stats.retries().bytes();
                                fillLevels.put(queue, new FillLevel(settings, count, bytes));
                            }
                            return queue;
                        },
                        confirms.executor())
                .toCompletableFuture();
    }

    private CompletableFuture<SendResult> publish(Delivery delivery, MoveRoute route) {
        Message message = route.message();
        for (QueueHandle handle : route.queues()) {
            FillLevel fillLevel = fillLevels.get(handle);
            if (fillLevel != null && !fillLevel.plus(message).isWithinLimits()) {
                exclude(handle, "is full");
            }
            String reason = excludedQueues.get(handle);
            if (reason != null) {
                return CompletableFuture.completedFuture(new SendResult(delivery, MoveRoute.failed(message, reason)));
            }
        }
        for (QueueHandle handle : route.queues()) {
            fillLevels.computeIfPresent(handle, (key, fillLevel) -> fillLevel.plus(message));
        }
        if (isDryRun || route.queues().isEmpty()) {
            return CompletableFuture.completedFuture(new SendResult(delivery, route));
        }
        CompletableFuture<List<Refusal>> response = new CompletableFuture<>();
        confirms.publish(
                resolver.publishPath(),
                new RoutedMessage(message, route.queues()),
                delivery.isRedelivered(),
                response::complete);
        return response.thenApply(refusals -> new SendResult(delivery, applyConfirms(route, refusals)));
    }

    private MoveRoute applyConfirms(MoveRoute route, List<Refusal> refusals) {
        if (refusals.isEmpty()) {
            return route;
        }
        Refusal refusal = refusals.get(0);
        return MoveRoute.failed(
                route.message(),
                refusal.queue().isDeleted()
                        ? "the destination was deleted"
                        : exclude(
                                refusal.queue(),
                                "did not confirm: it " + refusal.reason().description()));
    }

    private String exclude(QueueHandle queue, String reason) {
        return excludedQueues.computeIfAbsent(
                queue, key -> "queue '" + queue.name().value() + "' " + reason);
    }

    private static <T> CompletableFuture<List<T>> allAsList(List<CompletableFuture<T>> stages) {
        return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        ignored -> stages.stream().map(CompletableFuture::join).toList());
    }
}
