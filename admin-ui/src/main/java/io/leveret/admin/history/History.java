package io.leveret.admin.history;

import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.page.DeletionLog;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineListing;
import io.leveret.model.timeline.TimelineQuery;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;

/** Reads the change history. It first imports new entries from the cluster, so that all admin instances agree. */
@Component
public class History implements DeletionLog {
    private static final int ROWS_PER_READ = 500;
    private static final Instant END_OF_TIME = Instant.parse("9999-01-01T00:00:00Z");

    private final ChangeRepository changes;
    private final TimelineImporter importer;
    private final Clock clock;

    History(ChangeRepository changes, TimelineImporter importer, Clock clock) {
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

    /** Returns the first rows of the default listing, without access filtering. */
    public List<ChangeRow> newest(int count) {
        boolean isCurrent = importer.catchUp();
        TimelineQuery query = parseQuery(
                Map.of("topic", TimelineQuery.AUDIT_TOPICS, "fold", "true", "last", Integer.toString(count)));
        return new Listing(TimelineListing.of(part -> read(part, false).iterator(), query), isCurrent).rows();
    }

    /** Throws a user-facing {@link IllegalArgumentException} for a bad parameter. */
    TimelineQuery parseQuery(Map<String, String> parameters) {
        return TimelineQuery.parse(parameters, clock.millis());
    }

    /** Lists what the user may see. Counting the traffic that the query hides requires reading it. */
    Listing listVisible(SignedInUser user, TimelineQuery query, boolean countsHiddenTraffic) {
        boolean isCurrent = importer.catchUp();
        TimelineListing page = TimelineListing.of(
                part -> read(part, countsHiddenTraffic)
                        .flatMap(entry -> TimelineAccessFilter.visiblePart(entry, user).stream())
                        .iterator(),
                query);
        return new Listing(page, isCurrent);
    }

    /** Lazily reads the rows that may match the query, newest first. */
    private Stream<TimelineEntry> read(TimelineQuery query, boolean needsHiddenTraffic) {
        String omitted = query.hidesTraffic() && !needsHiddenTraffic ? TimelineEntry.TRAFFIC : "";
        return Stream.iterate(
                        changes.findOlder(END_OF_TIME, 0, query.kind(), query.name(), omitted, ROWS_PER_READ),
                        batch -> !batch.isEmpty(),
                        batch -> {
                            Change last = batch.get(batch.size() - 1);
                            long id = Objects.requireNonNull(last.id());
                            return batch.size() < ROWS_PER_READ
                                    ? List.of()
                                    : changes.findOlder(
                                            last.listedAt(), id, query.kind(), query.name(), omitted, ROWS_PER_READ);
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
    public Optional<String> lastDeletion(String kind, String vhost, String name) {
        importer.catchUp();
        try {
            return changes.findFirstByKindAndVhostAndNameAndVerbInAndOutcomeOrderByListedAtDescIdDesc(
                            kind, vhost, name, List.of("save", "delete"), Change.Outcome.DONE)
                    .filter(change -> change.verb().equals("delete"))
                    .map(ChangeRow::new)
                    .map(row -> "It was deleted at " + row.when() + " UTC by " + row.who() + ".");
        } catch (DataAccessException e) {
            // The deletion notice is optional, so show the "not found" page without it.
            return Optional.empty();
        }
    }
}
