package io.leveret.ctl.verb.cluster;

import io.leveret.ctl.command.ControlCharacters;
import io.leveret.model.control.LeaderSkew;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * What {@code cluster_status} reports about queues: those that are down, and uneven leaders. It reads the queue groups
 * as a tree, because starting a mapper would slow down every probe.
 */
record QueueStatus(JsonNode groups) {
    private static final int MAX_LISTED = 20;
    private static final Set<String> DOWN_STATES = Set.of("down", "stopped");

    /** A queue without a working leader, and the nodes that have its replicas. */
    record DownQueue(String vhost, String name, List<String> nodes) {}

    List<DownQueue> downQueues() {
        return groups.values().stream()
                .filter(QueueStatus::isDown)
                .flatMap(group -> group.path("names").values().stream()
                        .map(name -> new DownQueue(
                                group.at("/example/vhost").asString(""),
                                name.asString(""),
                                nodesOf(group, replica -> true))))
                .toList();
    }

    Optional<String> describeDownQueues() {
        List<DownQueue> down = downQueues();
        if (down.isEmpty()) {
            return Optional.empty();
        }
        String lines = down.stream()
                .limit(MAX_LISTED)
                .map(queue -> ControlCharacters.escapeCell("queue '" + queue.name() + "' in vhost '" + queue.vhost()
                        + "', stored on " + String.join(", ", queue.nodes())))
                .collect(Collectors.joining("\n"));
        return Optional.of(lines + (down.size() > MAX_LISTED ? "\nand " + (down.size() - MAX_LISTED) + " more" : "")
                + "\nStart these nodes. If they are running, check their logs and disks.");
    }

    Optional<String> suggestRebalance() {
        List<LeaderSkew.Placement> placements = groups.values().stream()
                .filter(group -> !isDown(group))
                .map(group -> new LeaderSkew.Placement(
                        group.at("/example/node").asString(""),
                        nodesOf(group, replica -> replica.path("in_sync").asBoolean(false)),
                        isMirrored(group.path("example")),
                        group.path("names").size()))
                .toList();
        return LeaderSkew.describe(placements)
                .map(skew -> skew + "\nTo spread them without copying data, run: leveretctl rebalance --leaders-only");
    }

    private static boolean isMirrored(JsonNode queue) {
        return queue.at("/replication/mirrored_by_default").asBoolean(false)
                || (queue.path("effective_policy_definition").has("ha-mode")
                        && !queue.path("exclusive").asBoolean(false));
    }

    private static boolean isDown(JsonNode group) {
        return DOWN_STATES.contains(group.at("/example/state").asString(""));
    }

    private static List<String> nodesOf(JsonNode group, Predicate<JsonNode> filter) {
        return group.at("/example/replication/replicas").values().stream()
                .filter(filter)
                .map(replica -> replica.path("node").asString(""))
                .toList();
    }
}
