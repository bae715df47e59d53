package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.SafetyAdvice;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.safety.Connectivity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state of the members, as the responding node sees it.
 *
 * @param absences the members that serve no clients
 * @param hasMajority whether any node that responded is part of a majority
 * @param alarms the members that have a resource alarm, with its kind
 */
record NodeStates(
        ClusterImage image,
        Set<NodeName> voters,
        boolean hasMajority,
        SortedMap<NodeName, Absence> absences,
        Connectivity connectivity,
        Map<NodeName, ProblemKind> alarms) {

    /** Why a member serves no clients. */
    enum State {
        /** Recorded as down. */
        DOWN(ProblemKind.NODE_DOWN),
        /** Recorded as down after a graceful shutdown. */
        STOPPED(ProblemKind.NODE_DOWN),
        /** Recorded as live, but not responding. */
        SILENT(ProblemKind.NODE_DOWN),
        PAUSED(ProblemKind.NODE_PAUSED),
        DISK_HANGING(ProblemKind.DISK_HANGING);

        final ProblemKind kind;

        State(ProblemKind kind) {
            this.kind = kind;
        }
    }

    /** @param since in milliseconds since the epoch, or null if unknown */
    record Absence(State state, @Nullable Long since) {}

    /** Returns the names of the members whose absence is a problem of this kind. */
    List<String> absent(ProblemKind kind) {
        return absences.entrySet().stream()
                .filter(entry -> entry.getValue().state.kind == kind)
                .map(Map.Entry::getKey)
                .map(NodeName::value)
                .toList();
    }

    /** Returns advice that names only these absent members. */
    SafetyAdvice adviceAbout(List<NodeName> nodes) {
        List<String> down = absent(ProblemKind.NODE_DOWN);
        Map<Boolean, List<String>> byIsDown =
                nodes.stream().map(NodeName::value).sorted().collect(Collectors.partitioningBy(down::contains));
        return new SafetyAdvice(
                byIsDown.getOrDefault(true, List.of()),
                byIsDown.getOrDefault(false, List.of()),
                List.of(),
                connectivity.brokenLinks());
    }
}
