package io.leveret.model.view;

import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineText;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An entry of the timeline, as the HTTP API and the CLI show it. See {@link TimelineEntry} for the fields. */
public record TimelineView(
        String id,
        String time,
        String user,
        String via,
        String node,
        String verb,
        String kind,
        String vhost,
        String name,
        String summary,
        String outcome,
        String reason,
        @Nullable Object before,
        @Nullable Object after,
        List<QueueSet> queues) {
    /** Maximum number of entries in a response. */
    public static final int LAST_MAX = 1_000;

    /** Creates the view of an entry. {@code before} and {@code after} are the changed object's parsed JSON states. */
    public static TimelineView of(TimelineEntry entry, @Nullable Object before, @Nullable Object after) {
        String reason = entry.result().reason();
        return new TimelineView(
                entry.id(),
                Instant.ofEpochMilli(entry.time()).toString(),
                entry.author().user(),
                entry.author().via(),
                entry.author().node(),
                entry.action().verb(),
                entry.action().kind(),
                entry.action().vhost(),
                entry.action().name(),
                TimelineText.summary(entry),
                entry.result().outcome(),
                reason == null ? "" : reason,
                before,
                after,
                entry.queues());
    }

    /** Parses the query parameter {@code last}, or throws a user-facing {@link IllegalArgumentException}. */
    public static int last(String text) {
        if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > LAST_MAX) {
            throw new IllegalArgumentException("'last' must be a number from 1 to " + LAST_MAX);
        }
        return Integer.parseInt(text);
    }
}
