package io.leveret.ctl.verb.cluster;

import io.leveret.model.FailureTolerance;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** The section of {@code cluster_status} that warns when one more failure would cost the cluster its majority. */
final class ToleranceStatus {
    private static final Set<String> VOTING_ROLES = Set.of("leader", "voter");
    private static final Set<String> DOWN_STATES = Set.of("unreachable", "foreign", "stopped");

    private ToleranceStatus() {}

    static Optional<String> describe(JsonNode members) {
        List<JsonNode> voters = members.values().stream()
                .filter(member -> VOTING_ROLES.contains(member.path("raft").asString("")))
                .toList();
        FailureTolerance tolerance = new FailureTolerance(
                voters.size(),
                (int) voters.stream()
                        .filter(member -> state(member).equals("running"))
                        .count(),
                voters.stream()
                        .filter(member -> DOWN_STATES.contains(state(member)))
                        .map(member -> member.path("name").asString(""))
                        .toList());
        return tolerance.isUsedUp()
                ? Optional.of(tolerance.warning() + "\n" + tolerance.advice() + "\n  "
                        + String.join("\n  ", tolerance.commands()))
                : Optional.empty();
    }

    private static String state(JsonNode member) {
        return member.path("state").asString("");
    }
}
