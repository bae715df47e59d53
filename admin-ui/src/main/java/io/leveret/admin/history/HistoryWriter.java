package io.leveret.admin.history;

import io.leveret.model.timeline.TimelineEntry;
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
 * Writes history rows. The admin records a change before sending it, and the node's timeline entry later replaces that
 * row. Thread-safe. Bound: {@link #MAX_ROWS} per topic, plus the rows written by release 1.0.0.
 */
@Component
class HistoryWriter {
    static final int MAX_ROWS = 10_000;

    /** Tolerance for clock skew between the admin and a node when matching a row to an entry. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    private final ChangeRepository changes;
    private final Set<String> topicsToPrune = new HashSet<>();

    HistoryWriter(ChangeRepository changes) {
        this.changes = changes;
    }

    void insert(Change change) {
        changes.save(change);
        markForPruning(Change.LOCAL);
    }

    private synchronized void markForPruning(String topic) {
        topicsToPrune.add(topic);
    }

    /** Completes a row, unless the node's entry has already replaced it. */
    synchronized void complete(String entryId, Consumer<Change> update) {
        changes.findByEntryId(entryId).filter(row -> !row.isImported()).ifPresent(row -> {
            update.accept(row);
            changes.save(row);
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
                topicsToPrune.add(entry.topic());
            }
        }
        changes.saveAll(changed);
    }

    /**
     * Links the entry to this admin's release 1.0.0 row for the same change, if any. Such a row exists if the admin,
     * before its own upgrade, sent the change to a node that was already upgraded.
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
        return changes
                .findByEntryIdIsNullAndMadeAtBetweenOrderById(time.minus(MAX_CLOCK_SKEW), time.plus(MAX_CLOCK_SKEW))
                .stream()
                .filter(row -> row.isSameRequest(entry))
                .min(Comparator.comparing(
                        row -> Duration.between(row.madeAt(), time).abs()))
                .orElse(null);
    }

    synchronized void prune() {
        topicsToPrune.forEach(topic -> changes.keepNewest(topic, MAX_ROWS));
        topicsToPrune.clear();
    }
}
