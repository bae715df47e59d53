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
 * Writes the history. The admin notes a change before it sends it, and the node's entry later takes the place of that row. Any
 * thread. Bound: {@link #MAX_ROWS} for each topic, besides the rows of release 1.0.0.
 */
@Component
class HistoryWriter {
    static final int MAX_ROWS = 10_000;

    /** The clocks of an admin and a node may differ. */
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

    /** Completes a row, unless the node's entry was faster. */
    synchronized void complete(String entryId, Consumer<Change> update) {
        changes.findByEntryId(entryId).filter(row -> !row.isImported()).ifPresent(row -> {
            update.accept(row);
            changes.save(row);
        });
    }

    /** Stores entries of the timeline. It may be repeated. */
    synchronized void importEntries(List<TimelineEntry> entries) {
        Map<String, Change> existingRows = new HashMap<>();
        changes.findByEntryIdIn(entries.stream().map(TimelineEntry::id).toList())
                .forEach(row -> existingRows.put(row.entryId(), row));
        List<Change> changed = new ArrayList<>();
        for (TimelineEntry entry : entries) {
            Change row = existingRows.get(entry.id());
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

    /** Before its upgrade, this admin may have sent the change to a node that was upgraded already. Its row stays as it is. */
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
