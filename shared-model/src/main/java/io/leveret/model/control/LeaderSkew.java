package io.leveret.model.control;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides when the UI and the CLI suggest a rebalance. Much cheaper than planning one. Deterministic. */
public final class LeaderSkew {
    private static final int MIN_MOVES = 3;

    /** A node must be able to hand over a fifth of its leaders to one other node. */
    private static final int MIN_SHARE_DIVISOR = 5;

    /** Queues with the same leader and in-sync replicas, which include the leader. */
    public record Placement(String leader, List<String> inSync, boolean hasMirroringPolicy, int queues) {}

    private record Handover(String from, String to) {}

    private LeaderSkew() {}

    /**
     * Describes the leaders per node if moving them to in-sync mirrors would even them out noticeably. Like a rebalance,
     * it ignores unmirrored queues. Callers skip it while a node is down or drained, when an imbalance is expected.
     */
    public static Optional<String> describe(List<Placement> placements) {
        Map<String, Integer> leaders = new TreeMap<>();
        Map<Handover, Integer> movable = new HashMap<>();
        for (Placement placement : placements) {
            if (placement.inSync().size() < 2 && !placement.hasMirroringPolicy()) {
                continue;
            }
            leaders.merge(placement.leader(), placement.queues(), Integer::sum);
            for (String node : placement.inSync()) {
                leaders.putIfAbsent(node, 0);
                movable.merge(new Handover(placement.leader(), node), placement.queues(), Integer::sum);
            }
        }
        boolean isSkewed = movable.entrySet().stream().anyMatch(entry -> {
            int from = leaders.getOrDefault(entry.getKey().from(), 0);
            int to = leaders.getOrDefault(entry.getKey().to(), 0);
            return Math.min(entry.getValue(), (from - to) / 2) >= Math.max(MIN_MOVES, from / MIN_SHARE_DIVISOR);
        });
        return isSkewed
                ? Optional.of(leaders.entrySet().stream()
                        .map(node -> node.getValue() + " on " + node.getKey())
                        .collect(Collectors.joining(", ", "The leaders of mirrored queues are uneven: ", ".")))
                : Optional.empty();
    }
}
