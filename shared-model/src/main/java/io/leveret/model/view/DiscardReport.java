package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The queues and exchanges that have discarded or declined messages within the last hour, unless that is silenced or
 * acknowledged.
 *
 * @param items one per object and reason, worst first, up to the limit of the request
 * @param outdatedNodes the nodes that are not covered, because they run a release before 1.3.0
 * @param isIncomplete true if smaller losses are missing, because too many objects had some; otherwise absent
 */
public record DiscardReport(
        List<DiscardSummary> items,
        @JsonProperty("outdated_nodes") List<String> outdatedNodes,

        @JsonProperty("incomplete") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Boolean isIncomplete) {
    public DiscardReport(List<DiscardSummary> items, List<String> outdatedNodes) {
        this(items, outdatedNodes, null);
    }

    /** Combines the nodes' reports, each of which has a part of an exchange's count. */
    public static DiscardReport merge(List<DiscardReport> reports, int limit) {
        Map<List<String>, DiscardSummary> sums = new HashMap<>();
        reports.stream()
                .flatMap(report -> report.items.stream())
                .forEach(item -> sums.merge(
                        List.of(item.vhost(), item.type(), item.name(), item.reason()), item, DiscardSummary::plus));
        return new DiscardReport(
                sums.values().stream()
                        .sorted(DiscardSummary.WORST_FIRST)
                        .limit(limit)
                        .toList(),
                reports.stream()
                        .flatMap(report -> report.outdatedNodes.stream())
                        .toList(),
                reports.stream().anyMatch(report -> report.isIncomplete != null) ? true : null);
    }
}
