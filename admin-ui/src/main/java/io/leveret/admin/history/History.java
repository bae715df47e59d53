package io.leveret.admin.history;

import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.page.DeletionLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.stereotype.Component;

/** Reads the change history. It first imports new entries from the cluster, so that all admin instances agree. */
@Component
public class History implements DeletionLog {
    private static final Sort NEWEST_FIRST = Sort.by(Sort.Direction.DESC, "listedAt", "id");
    private static final int ROWS_PER_READ = 1_000;

    private final ChangeRepository changes;
    private final TimelineImporter importer;

    History(ChangeRepository changes, TimelineImporter importer) {
        this.changes = changes;
        this.importer = importer;
    }

    /** A history filter. An empty {@code kind} or {@code name} matches all. */
    record Selection(String kind, String vhost, String name) {}

    /** The rows to display. {@code isCurrent} is false if they may be stale because the cluster was unreachable. */
    record Listing(List<ChangeRow> rows, boolean isCurrent) {}

    /** Returns the latest rows, newest first, without access filtering. */
    public List<ChangeRow> newest(int count) {
        importer.catchUp();
        return changes.findAllBy(PageRequest.of(0, count, NEWEST_FIRST)).stream()
                .map(ChangeRow::new)
                .toList();
    }

    /** Returns the latest rows that the user may see, newest first. */
    Listing listVisible(SignedInUser user, Selection selection, int count) {
        boolean isCurrent = importer.catchUp();
        List<ChangeRow> rows = new ArrayList<>();
        Set<Long> seenIds = new HashSet<>();
        Pageable page = PageRequest.of(0, user.isAdministrator() ? count : ROWS_PER_READ, NEWEST_FIRST);
        for (boolean hasMore = true; hasMore && rows.size() < count; page = page.next()) {
            List<Change> batch = readPage(selection, page);
            // A concurrent insert shifts rows into the next page, so skip duplicates.
            batch.stream()
                    .filter(change -> seenIds.add(change.id()))
                    .forEach(change -> TimelineAccessFilter.visiblePart(change.toEntry(), user)
                            .ifPresent(part -> rows.add(new ChangeRow(change, part))));
            hasMore = batch.size() == page.getPageSize();
        }
        return new Listing(rows.stream().limit(count).toList(), isCurrent);
    }

    private List<Change> readPage(Selection selection, Pageable page) {
        if (selection.kind().isEmpty()) {
            return changes.findAllBy(page);
        }
        return selection.name().isEmpty()
                ? changes.findByKind(selection.kind(), page)
                : changes.findByKindAndVhostAndName(selection.kind(), selection.vhost(), selection.name(), page);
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
            return changes.findByKindAndVhostAndName(kind, vhost, name, PageRequest.of(0, 1, NEWEST_FIRST)).stream()
                    .map(ChangeRow::new)
                    .filter(row -> row.isDone() && row.change().verb().equals("delete"))
                    .map(row -> "It was deleted at " + row.when() + " UTC by " + row.who() + ".")
                    .findFirst();
        } catch (DataAccessException e) {
            // The deletion notice is optional, so show the "not found" page without it.
            return Optional.empty();
        }
    }
}
