package io.leveret.model.timeline;

import io.leveret.model.timeline.TimelineEntry.Action;
import java.util.Comparator;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** How much a timeline entry matters in an incident, in ascending order. It is derived, and never stored. */
public enum Severity {
    INFO,
    /** Something was dropped or refused, or redundancy has decreased. */
    WARNING,
    /** A node or queue is out of service, publishers are blocked, or messages may be lost. */
    ERROR;

    private static final Set<String> DESTRUCTIVE_VERBS =
            Set.of("purge", "discard", "delete messages from", "dead-letter messages of", "promote");
    private static final Set<String> KINDS_WITH_MESSAGES = Set.of("queue", "vhost", "node");

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Severity of(TimelineEntry entry) {
        Action action = entry.action();
        if (entry.topic().equals(TimelineEntry.CLUSTER)) {
            if (ClusterEvent.PLANNED_STOP.equals(entry.result().reason())) {
                return INFO;
            }
            return Stream.concat(
                            Stream.of(ClusterEvent.severityOf(action.verb())),
                            entry.queues().stream().map(set -> QueueSet.severityOf(set.effect())))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        if (entry.topic().equals(TimelineEntry.SESSIONS)) {
            return INFO;
        }
        boolean isDestructive = DESTRUCTIVE_VERBS.contains(action.verb())
                || Topics.isRemovingGet(entry)
                || DroppedMessages.of(entry).isPresent()
                || (action.verb().equals("delete") && KINDS_WITH_MESSAGES.contains(action.kind()));
        return isDestructive || !entry.result().outcome().equals(TimelineEntry.Result.DONE) ? WARNING : INFO;
    }
}
