package io.leveret.model.view;

import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.Repeats;
import io.leveret.model.timeline.Severity;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineListing;
import io.leveret.model.timeline.TimelineQuery;
import io.leveret.model.timeline.TimelineText;
import io.leveret.model.timeline.Topics;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the timeline, as the HTTP API and the CLI show it.
 *
 * @param id a UUID, identical on every node and admin
 * @param time when it was recorded, in ISO 8601
 * @param user who made the change; empty for a cluster event
 * @param via how the change was requested, such as {@code api}, {@code page}, {@code cli} or {@code amqp}
 * @param node the node that recorded it; empty if only an admin did
 * @param verb the action or event, such as {@code save}
 * @param kind the kind of object, such as {@code policy}
 * @param vhost the object's vhost; empty for a cluster-wide object
 * @param name the object's name
 * @param summary a sentence for people, such as {@code Saved policy ha in vhost /}
 * @param outcome {@code done}, {@code refused}, {@code unknown}, {@code started} or {@code unavailable}
 * @param reason explains the outcome or event; may be empty
 * @param before the object before the change; null if it did not exist, or the action has no such state
 * @param after the object after the change; null if it does not exist, or the action has no such state
 * @param queues the queues that an event affected
 * @param topic one of {@link Topics#ALL}
 * @param severity one of {@link Severity}
 * @param cursor the value of the parameter {@code cursor} that lists the older entries
 * @param repeats the entries that are folded into this one, if any
 */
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
        List<QueueSet> queues,
        String topic,
        String severity,
        String cursor,
        @Nullable Repeats repeats) {
    /** Maximum number of entries in a response. */
    public static final int LAST_MAX = TimelineQuery.MAX_LAST;

    /** The constructor of release 1.1.0. */
    public TimelineView(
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
        this(
                id, time, user, via, node, verb, kind, vhost, name, summary, outcome, reason, before, after, queues, "",
                "", "", null);
    }

    /** Creates the view of an entry. {@code before} and {@code after} are the changed object's parsed JSON states. */
    public static TimelineView of(TimelineEntry entry, @Nullable Object before, @Nullable Object after) {
        return of(new TimelineListing.Row(entry, null), before, after);
    }

    /** Creates the view of a listed entry. */
    public static TimelineView of(TimelineListing.Row row, @Nullable Object before, @Nullable Object after) {
        TimelineEntry entry = row.entry();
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
                entry.queues(),
                Topics.of(entry),
                Severity.of(entry).word(),
                TimelineQuery.cursorOf(entry),
                row.repeats());
    }

    /** Parses the query parameter {@code last}, or throws a user-facing {@link IllegalArgumentException}. */
    public static int last(String text) {
        return TimelineQuery.parseLast(text);
    }
}
