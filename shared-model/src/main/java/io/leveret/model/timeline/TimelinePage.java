package io.leveret.model.timeline;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;

/**
 * Entries in the order in which one node got them, for those that keep a copy.
 *
 * @param cluster the id of the node's cluster
 * @param next asks the same process for the entries after these. Any other process starts from the beginning
 */
public record TimelinePage(
        String cluster,
        List<TimelineEntry> entries,
        String next,
        @JsonProperty("more") boolean hasMore) {
    public TimelinePage {
        Objects.requireNonNull(cluster);
        Objects.requireNonNull(next);
        entries = List.copyOf(entries);
    }
}
