package io.leveret.node.control.problems;

import io.leveret.model.problem.ProblemKind;
import java.util.List;
import java.util.Map;

/**
 * One node's contribution to a list of problems.
 *
 * @param isComplete false if one of its sources has failed
 * @param leaders the state of the queues that it leads, unless they are serving and all their mirrors are in sync
 * @param settings its values of the settings that must be equal on all nodes
 */
record NodeFindings(
        boolean isComplete, List<FindingGroup> groups, List<LeaderReport> leaders, Map<String, String> settings) {
    boolean has(ProblemKind kind) {
        return groups.stream().anyMatch(group -> group.kind().equals(kind.word()));
    }
}
