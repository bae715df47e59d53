package io.leveret.model.timeline;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats timeline entries as human-readable text. Deterministic. */
public final class TimelineText {
    private TimelineText() {}

    /** Returns a summary such as "save policy ha in /", or "failover from rabbit2@host: 3 queues promoted". */
    public static String summary(TimelineEntry entry) {
        TimelineEntry.Action action = entry.action();
        if (!entry.topic().equals(TimelineEntry.CLUSTER)) {
            boolean hasVhost = !action.vhost().isEmpty() && !action.kind().equals("vhost");
            return (action.verb() + " " + action.kind() + " " + action.name()).stripTrailing()
                    + (hasVhost ? " in " + action.vhost() : "");
        }
        Map<String, Integer> counts = new LinkedHashMap<>();
        entry.queues().forEach(set -> counts.merge(set.effect(), set.count(), Integer::sum));
        String effects = counts.entrySet().stream()
                .map(count -> QueueSet.text(count.getKey(), count.getValue()))
                .collect(Collectors.joining(", "));
        return ClusterEvent.format(action.verb(), action.name()) + (effects.isEmpty() ? "" : ": " + effects);
    }
}
