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
 * thread. Bound: {@link #ROWS_MAX} for each topic, besides the rows of release 1.0.0.
 */
@Component
class HistoryWriter {
    static final int ROWS_MAX = 10_000;

    /** The clocks of an admin and a node may differ. */
    private static final Duration SAME_CHANGE_WITHIN = Duration.ofMinutes(5);

    private final ChangeRepository changes;
    private final Set<String> grownTopics = new HashSet<>();

    HistoryWriter(ChangeRepository changes) {
        this.changes = changes;
    }

    void begin(Change change) {
        changes.save(change);
        grown(Change.LOCAL);
    }

    private synchronized void grown(String topic) {
        grownTopics.add(topic);
    }

    /** Completes a row, unless the node's entry was faster. */
    synchronized void end(String entryId, Consumer<Change> ending) {
        changes.findByEntryId(entryId).filter(row -> !row.isCopy()).ifPresent(row -> {
            ending.accept(row);
            changes.save(row);
        });
    }

    /** Stores entries of the timeline. It may be repeated. */
    synchronized void copy(List<TimelineEntry> entries) {
        Map<String, Change> known = new HashMap<>();
        changes.findByEntryIdIn(entries.stream().map(TimelineEntry::id).toList())
                .forEach(row -> known.put(row.entryId(), row));
        List<Change> changed = new ArrayList<>();
        for (TimelineEntry entry : entries) {
            Change row = known.get(entry.id());
            if (row == null && isAdopted(entry)) {
                continue;
            }
            if (row == null || row.isReplacedBy(entry)) {
                changed.add((row == null ? new Change() : row).copy(entry));
                grownTopics.add(entry.topic());
            }
        }
        changes.saveAll(changed);
    }

    /** Before its upgrade, this admin may have sent the change to a node that was upgraded already. Its row stays as it is. */
    private boolean isAdopted(TimelineEntry entry) {
        Change own = entry.author().via().equals(TimelineEntry.Author.ADMIN) ? earlierRow(entry) : null;
        if (own != null) {
            changes.save(own.adopt(entry));
        }
        return own != null;
    }

    private @Nullable Change earlierRow(TimelineEntry entry) {
        Instant time = Instant.ofEpochMilli(entry.time());
        return changes
                .findByEntryIdIsNullAndMadeAtBetweenOrderById(
                        time.minus(SAME_CHANGE_WITHIN), time.plus(SAME_CHANGE_WITHIN))
                .stream()
                .filter(row -> row.isSameRequest(entry))
                .min(Comparator.comparing(
                        row -> Duration.between(row.madeAt(), time).abs()))
                .orElse(null);
    }

    synchronized void prune() {
        grownTopics.forEach(topic -> changes.keepNewest(topic, ROWS_MAX));
        grownTopics.clear();
    }
}
