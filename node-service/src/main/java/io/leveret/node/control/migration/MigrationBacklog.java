package io.leveret.node.control.migration;

import io.leveret.model.view.MigrationView.MovingQueue;
import io.leveret.model.view.MigrationView.RemainingClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The non-exclusive queues and the clients that remain in the cluster that a migration or its rollback drains. */
record MigrationBacklog(List<QueueBacklog> queues, List<RemainingClient> clients) {
    private static final int MAX_LISTED_QUEUES = 5;

    /** A queue's length and its rate of change. If unknown, {@code messages} is null and {@code perSecond} is 0. */
    record QueueBacklog(
            String vhost,
            String name,
            @Nullable Long messages,
            double perSecond,
            @Nullable String unknownReason) {
        static QueueBacklog unknown(String vhost, String name, @Nullable String unknownReason) {
            return new QueueBacklog(vhost, name, null, 0, unknownReason);
        }
    }

    /** Returns why the cluster being drained cannot be shut down yet, or null if no messages or clients remain. */
    static @Nullable String blockingReason(List<MovingQueue> queues, int clients) {
        List<String> reasons = new ArrayList<>();
        List<MovingQueue> nonEmpty = queues.stream()
                .filter(queue -> Objects.requireNonNullElse(queue.left(), 0L) > 0)
                .toList();
        if (!nonEmpty.isEmpty()) {
            long messages = nonEmpty.stream()
                    .mapToLong(queue -> Objects.requireNonNull(queue.left()))
                    .sum();
            reasons.add(
                    messages + " messages are left, in " + describe(nonEmpty, queue -> String.valueOf(queue.left())));
        }
        List<MovingQueue> unknown =
                queues.stream().filter(queue -> queue.left() == null).toList();
        if (!unknown.isEmpty()) {
            reasons.add("the length is unknown for " + describe(unknown, queue -> String.valueOf(queue.reason())));
        }
        if (clients > 0) {
            reasons.add(clients + " clients are still connected"
                    + (reasons.isEmpty() ? ", which --ignore-clients accepts" : ""));
        }
        return reasons.isEmpty() ? null : String.join("; ", reasons);
    }

    private static String describe(List<MovingQueue> queues, Function<MovingQueue, String> detail) {
        return queues.stream()
                        .limit(MAX_LISTED_QUEUES)
                        .map(queue ->
                                "'" + queue.name() + "' in vhost '" + queue.vhost() + "' (" + detail.apply(queue) + ")")
                        .collect(Collectors.joining(", "))
                + (queues.size() > MAX_LISTED_QUEUES
                        ? " and " + (queues.size() - MAX_LISTED_QUEUES) + " more queues"
                        : "");
    }
}
