package io.leveret.admin.history;

import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.Topics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Writes history rows. A change is recorded before it is sent, and the node's timeline entry later replaces that row.
 * Thread-safe. Retains {@link #MAX_ROWS} rows per topic, plus those written by release 1.0.0.
 */
@Component
class HistoryWriter {
    static final int MAX_ROWS = 10_000;

    private static final int ROWS_PER_DELETE = 500;

    /** Tolerated clock skew between this process and a node when matching a local row to a timeline entry. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    private final ChangeRepository changes;
    private final Set<String> topicsToPrune = new HashSet<>();

    HistoryWriter(ChangeRepository changes) {
        this.changes = changes;
    }

    void insert(Change change) {
        changes.save(change);
        markForPruning(change.topic());
    }

    private synchronized void markForPruning(String topic) {
        topicsToPrune.add(topic);
    }

    /** Records the outcome of a change, unless the row has already been replaced by the node's timeline entry. */
    synchronized void complete(String entryId, Consumer<Change> update) {
        changes.findByEntryId(entryId).filter(row -> !row.isImported()).ifPresent(row -> {
            update.accept(row);
            changes.save(row);
            topicsToPrune.add(row.topic());
        });
    }

    /** Stores timeline entries. Idempotent. */
    synchronized void importEntries(List<TimelineEntry> entries) {
        Map<String, Change> existing = new HashMap<>();
        changes.findByEntryIdIn(entries.stream().map(TimelineEntry::id).toList())
                .forEach(row -> existing.put(row.entryId(), row));
        List<Change> changed = new ArrayList<>();
        for (TimelineEntry entry : entries) {
            Change row = existing.get(entry.id());
            if (row == null && tryLinkLegacyRow(entry)) {
                continue;
            }
            if (row == null || row.isSupersededBy(entry)) {
                changed.add((row == null ? new Change() : row).copyFrom(entry));
                topicsToPrune.add(Topics.of(entry));
            }
        }
        changes.saveAll(changed);
    }

    /**
     * Links the entry to an existing row that release 1.0.0 wrote for the same change. Such rows are left over from a
     * rolling upgrade, in which a 1.0.0 admin process sent changes to nodes that were already upgraded.
     */
    private boolean tryLinkLegacyRow(TimelineEntry entry) {
        Change legacyRow = entry.author().via().equals(TimelineEntry.Author.ADMIN) ? findLegacyRow(entry) : null;
        if (legacyRow != null) {
            changes.save(legacyRow.linkTo(entry));
        }
        return legacyRow != null;
    }

    private @Nullable Change findLegacyRow(TimelineEntry entry) {
        Instant time = Instant.ofEpochMilli(entry.time());
        return changes.findLegacyRows(time.minus(MAX_CLOCK_SKEW), time.plus(MAX_CLOCK_SKEW)).stream()
                .filter(row -> row.isSameRequest(entry))
                .min(Comparator.comparing(
                        row -> Duration.between(row.madeAt(), time).abs()))
                .orElse(null);
    }

    synchronized void prune() {
        topicsToPrune.stream()
                .filter(topic -> changes.countByTopic(topic) > MAX_ROWS)
                .forEach(topic -> prune(topic, MAX_ROWS));
        topicsToPrune.clear();
    }

    /** Selects before it deletes, because H2 would evaluate a subquery again for each deleted row. */
    synchronized void prune(String topic, int kept) {
        List<Long> ids = changes.findExcess(topic, kept, Topics.PROTECTED_REPEATS);
        for (int i = 0; i < ids.size(); i += ROWS_PER_DELETE) {
            changes.deleteRows(ids.subList(i, Math.min(ids.size(), i + ROWS_PER_DELETE)));
        }
    }
}
