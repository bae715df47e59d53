package io.leveret.admin.history;

import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.page.DeletionLog;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.Severity;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineListing;
import io.leveret.model.timeline.TimelineQuery;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;

/** Reads the change history. It first imports new entries from the cluster, so that all admin instances agree. */
@Component
public class History implements DeletionLog {
    private static final int ROWS_PER_READ = 500;

    /** The rows of each topic that {@link #newest} reads. */
    private static final int RECENT_ROWS = 50;

    private static final int MAX_REMOVALS = 5;

    /** The topics that {@link #newest} reads. The rows of release 1.0.0 have none. */
    private static final List<@Nullable String> RECENT_TOPICS = Arrays.asList(
            TimelineEntry.SETTINGS,
            TimelineEntry.OPERATIONS,
            TimelineEntry.CLIENTS,
            TimelineEntry.CLUSTER,
            TimelineEntry.REFUSED,
            Change.LOCAL,
            null);

    private final ChangeRepository changes;
    private final TimelineImporter importer;
    private final ClusterClock clock;

    History(ChangeRepository changes, TimelineImporter importer, ClusterClock clock) {
        this.changes = changes;
        this.importer = importer;
        this.clock = clock;
    }

    /** The rows to display. {@code isCurrent} is false if they may be stale because the cluster was unreachable. */
    record Listing(TimelineListing page, boolean isCurrent) {
        List<ChangeRow> rows() {
            return page.rows().stream().map(ChangeRow::new).toList();
        }
    }

    /** Returns the latest rows except traffic, without access filtering. Only recent repeats are counted. */
    public List<ChangeRow> newest(int count) {
        boolean isCurrent = importer.catchUp();
        TimelineQuery query = parseQuery(
                Map.of("topic", TimelineQuery.AUDIT_TOPICS, "fold", "true", "last", Integer.toString(count)));
        List<TimelineEntry> recent = RECENT_TOPICS.stream()
                .flatMap(topic -> changes.findNewest(topic, RECENT_ROWS).stream())
                .sorted(Comparator.comparing(Change::listedAt)
                        .thenComparing(change -> Objects.requireNonNull(change.id()))
                        .reversed())
                .map(Change::toEntry)
                .toList();
        return new Listing(TimelineListing.of(recent, query), isCurrent).rows();
    }

    /** Throws a user-facing {@link IllegalArgumentException} for a bad parameter. */
    TimelineQuery parseQuery(Map<String, String> parameters) {
        return TimelineQuery.parse(parameters, clock.millis());
    }

    /** Lists what the user may see. */
    Listing listVisible(SignedInUser user, TimelineQuery query, boolean countsHiddenTraffic) {
        boolean isCurrent = importer.catchUp();
        // The database cannot evaluate these two filters, so the listing has to count the traffic that matches them.
        boolean readsHiddenTraffic =
                countsHiddenTraffic && (!query.text().isEmpty() || query.severity() != Severity.INFO);
        TimelineListing page = TimelineListing.of(
                part -> read(part, part.hidesTraffic() && !readsHiddenTraffic)
                        .flatMap(entry -> TimelineAccessFilter.visiblePart(entry, user).stream())
                        .iterator(),
                query);
        int unread = countsHiddenTraffic && query.hidesTraffic() && !readsHiddenTraffic
                ? countTraffic(user, query, page)
                : 0;
        return new Listing(new TimelineListing(page.rows(), page.hasMore(), page.hiddenTraffic() + unread), isCurrent);
    }

    /** Counts the traffic that the user may see in the period of a page. */
    private int countTraffic(SignedInUser user, TimelineQuery query, TimelineListing page) {
        long start =
                page.hasMore() ? page.rows().get(page.rows().size() - 1).entry().order() : 0;
        return changes
                .countTraffic(
                        RowFilter.toInstant(start),
                        RowFilter.toInstant(query.cursorOrder()),
                        RowFilter.of(query, false))
                .stream()
                .filter(group -> TimelineAccessFilter.maySeeObject((String) group[0], (String) group[1], user))
                .mapToInt(group -> ((Number) group[2]).intValue())
                .sum();
    }

    /** Lazily reads the rows that may match the query, newest first. */
    private Stream<TimelineEntry> read(TimelineQuery query, boolean omitsTraffic) {
        RowFilter filter = RowFilter.of(query, omitsTraffic);
        // Folding needs the rows before the cursor, to omit the repeats that an earlier page has listed.
        Instant end = RowFilter.toInstant(query.isFolded() ? Long.MAX_VALUE : query.cursorOrder());
        return Stream.iterate(
                        changes.findOlder(end.plusMillis(1), 0, filter, ROWS_PER_READ),
                        batch -> !batch.isEmpty(),
                        batch -> {
                            Change last = batch.get(batch.size() - 1);
                            long id = Objects.requireNonNull(last.id());
                            return batch.size() < ROWS_PER_READ
                                    ? List.of()
                                    : changes.findOlder(last.listedAt(), id, filter, ROWS_PER_READ);
                        })
                .flatMap(List::stream)
                .map(Change::toEntry);
    }

    /** Finds a row by its timeline entry id, or by its numeric id in the local database. */
    Optional<ChangeRow> findById(String id) {
        importer.catchUp();
        return (id.matches("[0-9]{1,18}") ? changes.findById(Long.parseLong(id)) : changes.findByEntryId(id))
                .map(ChangeRow::new);
    }

    @Override
    public List<Removal> removals(String vhost, String queue) {
        importer.catchUp();
        try {
            return changes.findRemovals(vhost, queue, MAX_REMOVALS).stream()
                    .map(ChangeRow::new)
                    .filter(row -> DroppedMessages.of(row.entry()).isPresent())
                    .map(row -> new Removal(
                            row.when(),
                            row.entry().action().verb().equals(DroppedMessages.PURGE) ? "Purged" : "Deleted",
                            row.who(),
                            row.reason(),
                            row.objectLink()))
                    .toList();
        } catch (DataAccessException e) {
            // The queue's page must not depend on the database.
            return List.of();
        }
    }

    @Override
    public Optional<String> lastDeletion(String kind, String vhost, String name) {
        importer.catchUp();
        try {
            return changes.findLastSaveOrDeletion(kind, vhost, name)
                    .filter(change -> change.verb().equals("delete"))
                    .map(ChangeRow::new)
                    .map(row -> "It was deleted at " + row.when() + " UTC by " + row.who() + ".");
        } catch (DataAccessException e) {
            // The deletion notice is optional, so show the "not found" page without it.
            return Optional.empty();
        }
    }
}
