package io.leveret.node.control.migration;

import io.leveret.model.view.MigrationView.MovingQueue;
import io.leveret.model.view.MigrationView.RemainingClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What is still at the cluster that is left: the other one, or this one on the way back.
 *
 * @param queues all its queues that do not end with their client
 */
record MigrationBacklog(List<QueueBacklog> queues, List<RemainingClient> clients) {
    private static final int NAMED_MAX = 5;

    /**
     * @param messages null when unknown
     * @param perSecond how their number changes; 0 when unknown
     * @param doubt why it is unknown
     */
    record QueueBacklog(
            String vhost,
            String name,
            @Nullable Long messages,
            double perSecond,
            @Nullable String doubt) {
        static QueueBacklog unknown(String vhost, String name, @Nullable String doubt) {
            return new QueueBacklog(vhost, name, null, 0, doubt);
        }
    }

    /** Why the cluster cannot be stopped yet; null if it can. */
    static @Nullable String objection(List<MovingQueue> queues, int clients) {
        List<String> parts = new ArrayList<>();
        List<MovingQueue> filled = queues.stream()
                .filter(each -> Objects.requireNonNullElse(each.left(), 0L) > 0)
                .toList();
        if (!filled.isEmpty()) {
            long messages = filled.stream()
                    .mapToLong(each -> Objects.requireNonNull(each.left()))
                    .sum();
            parts.add(messages + " messages are left, in " + named(filled, each -> String.valueOf(each.left())));
        }
        List<MovingQueue> unknown =
                queues.stream().filter(each -> each.left() == null).toList();
        if (!unknown.isEmpty()) {
            parts.add("the length is unknown for " + named(unknown, each -> String.valueOf(each.reason())));
        }
        if (clients > 0) {
            parts.add(clients + " clients are still connected"
                    + (parts.isEmpty() ? ", which --ignore-clients accepts" : ""));
        }
        return parts.isEmpty() ? null : String.join("; ", parts);
    }

    private static String named(List<MovingQueue> queues, Function<MovingQueue, String> detail) {
        return queues.stream()
                        .limit(NAMED_MAX)
                        .map(each ->
                                "'" + each.name() + "' in vhost '" + each.vhost() + "' (" + detail.apply(each) + ")")
                        .collect(Collectors.joining(", "))
                + (queues.size() > NAMED_MAX ? " and " + (queues.size() - NAMED_MAX) + " more queues" : "");
    }
}
