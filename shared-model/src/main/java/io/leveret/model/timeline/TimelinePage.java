package io.leveret.model.timeline;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;

/**
 * A page of timeline entries in the order in which one node received them. {@code cluster} is the cluster's id. The
 * cursor {@code next} is valid only for that node process; any other process returns its first page instead.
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
