package io.leveret.admin.history;

import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineQuery;
import java.time.Instant;
import java.util.Set;

/**
 * The part of a {@link TimelineQuery} that the database evaluates. An empty string matches all.
 *
 * @param until exclusive
 */
record RowFilter(
        String topic,
        String omittedTopic,
        String kind,
        String vhost,
        String name,
        String user,
        Instant since,
        Instant until) {
    /** The condition, for a query parameter named {@code filter}. A row is never listed before its time. */
    static final String SQL = " listed_at >= :#{#filter.since()}"
            + " and made_at >= :#{#filter.since()} and made_at < :#{#filter.until()}"
            + " and (:#{#filter.topic()} = '' or topic = :#{#filter.topic()})"
            + " and (topic is null or topic <> :#{#filter.omittedTopic()})"
            + " and (:#{#filter.kind()} = '' or kind = :#{#filter.kind()})"
            + " and (:#{#filter.vhost()} = '' or vhost = :#{#filter.vhost()} or queues_json is not null)"
            + " and (:#{#filter.name()} = '' or name = :#{#filter.name()})"
            + " and (:#{#filter.user()} = '' or user_name = :#{#filter.user()})";

    private static final long MAX_MILLIS = Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();

    /** Release 1.1.0 stored the entries of the other topics under one of these. */
    private static final Set<String> STORED_TOPICS = Set.of(
            TimelineEntry.SETTINGS,
            TimelineEntry.OPERATIONS,
            TimelineEntry.CLIENTS,
            TimelineEntry.SESSIONS,
            TimelineEntry.CLUSTER);

    static RowFilter of(TimelineQuery query, boolean omitsTraffic) {
        return new RowFilter(
                STORED_TOPICS.contains(query.topic()) ? query.topic() : "",
                omitsTraffic ? TimelineEntry.TRAFFIC : "",
                query.kind(),
                query.vhost(),
                query.name(),
                query.user(),
                toInstant(query.sinceMillis()),
                toInstant(query.untilMillis()).plusMillis(1));
    }

    /** Converts a time, clamped to a range that the database accepts. */
    static Instant toInstant(long millis) {
        return Instant.ofEpochMilli(Math.max(0, Math.min(millis, MAX_MILLIS)));
    }
}
