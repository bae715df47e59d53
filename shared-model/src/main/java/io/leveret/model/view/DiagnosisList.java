package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The worst of the queues that have a diagnosis.
 *
 * @param total the number of diagnosed queues, including those that are not listed
 * @param counts the number of diagnosed queues by kind of diagnosis, omitting zeros
 * @param queues the diagnosed queues, worst first
 * @param unknownNodes the nodes whose queues are not covered, because they did not respond or run an older release
 * @param discards the recent discards; absent if the responding node runs a release before 1.3.0
 */
public record DiagnosisList(
        long total,
        Map<String, Long> counts,
        List<DiagnosedQueue> queues,
        @JsonProperty("unknown_nodes") List<String> unknownNodes,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable DiscardReport discards) {
    public DiagnosisList(long total, Map<String, Long> counts, List<DiagnosedQueue> queues, List<String> unknownNodes) {
        this(total, counts, queues, unknownNodes, null);
    }

    public DiagnosisList withDiscards(DiscardReport report) {
        return new DiagnosisList(total, counts, queues, unknownNodes, report);
    }

    /** Returns a list that says nothing about the queues of these nodes. */
    public static DiagnosisList unknown(List<String> nodes) {
        return new DiagnosisList(0, Map.of(), List.of(), nodes);
    }

    /** Counts the queues, and lists the worst {@code limit} of them. */
    public static DiagnosisList of(List<DiagnosedQueue> queues, int limit) {
        Map<String, Long> counts = new TreeMap<>();
        queues.forEach(queue -> counts.merge(queue.diagnosis().kind(), 1L, Long::sum));
        return new DiagnosisList(queues.size(), counts, worst(queues.stream(), limit), List.of());
    }

    /** Combines the lists of two nodes, without their discards. */
    public DiagnosisList plus(DiagnosisList other, int limit) {
        Map<String, Long> sums = new TreeMap<>(counts);
        other.counts.forEach((kind, count) -> sums.merge(kind, count, Long::sum));
        return new DiagnosisList(
                total + other.total,
                sums,
                worst(Stream.concat(queues.stream(), other.queues.stream()), limit),
                Stream.concat(unknownNodes.stream(), other.unknownNodes.stream())
                        .toList());
    }

    private static List<DiagnosedQueue> worst(Stream<DiagnosedQueue> queues, int limit) {
        return limit == 0
                ? List.of()
                : queues.sorted(DiagnosedQueue.WORST_FIRST).limit(limit).toList();
    }

    /** Whether every running node that leads queues has diagnosed them. */
    @JsonIgnore
    public boolean isComplete() {
        return unknownNodes.isEmpty();
    }
}
