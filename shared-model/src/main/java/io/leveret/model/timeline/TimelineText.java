package io.leveret.model.timeline;

import io.leveret.model.timeline.TimelineEntry.Author;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats timeline entries as human-readable text. Deterministic. */
public final class TimelineText {
    private TimelineText() {}

    /** Returns who has acted, such as "ann", "ann, by AMQP" or "the cluster". */
    public static String author(TimelineEntry entry) {
        Author author = entry.author();
        String via = author.via().toUpperCase(Locale.ROOT);
        return switch (author.via()) {
            case Author.CLI -> "CLI on " + author.node();
            case Author.NODE -> "the cluster";
            case Author.API, Author.AMQP, Author.MQTT, Author.STOMP ->
                author.user().isEmpty() ? via + " clients" : author.user() + ", by " + via;
            default -> author.user();
        };
    }

    /** Returns a sentence such as "Saved policy ha in vhost /", or "Node rabbit2@host went down". */
    public static String summary(TimelineEntry entry) {
        TimelineEntry.Action action = entry.action();
        if (!entry.topic().equals(TimelineEntry.CLUSTER)) {
            boolean isSum = action.name().equals(TimelineEntry.Action.SEVERAL) && Topics.isOfClients(entry.topic());
            return RequestText.sentence(
                    isSum
                            ? new TimelineEntry.Action(
                                    action.verb(), "several " + action.kind() + "s", action.vhost(), "")
                            : action,
                    entry.result().outcome().equals(TimelineEntry.Result.DONE));
        }
        Map<String, Integer> counts = new LinkedHashMap<>();
        entry.queues().forEach(set -> counts.merge(set.effect(), set.count(), Integer::sum));
        String effects = counts.entrySet().stream()
                .map(count -> QueueSet.text(count.getKey(), count.getValue()))
                .collect(Collectors.joining(", "));
        return ClusterEvent.format(action.verb(), action.name()) + (effects.isEmpty() ? "" : ": " + effects);
    }
}
