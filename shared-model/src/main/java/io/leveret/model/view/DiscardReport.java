package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The queues and exchanges that have discarded or declined messages within the last hour, unless that is silenced.
 *
 * @param items one per object and reason, worst first, up to the limit of the request
 * @param outdatedNodes the nodes that are not covered, because they run a release before 1.3.0
 */
public record DiscardReport(
        List<DiscardSummary> items,
        @JsonProperty("outdated_nodes") List<String> outdatedNodes) {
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
                        .toList());
    }
}
