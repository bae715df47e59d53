package io.leveret.admin.web.page;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.problem.ProblemSeverity;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The list of problems, and what the header of every page says about it.
 *
 * @param gap explains why the list is incomplete; empty if it is complete
 */
public record ProblemSummary(ProblemList list, String gap) {
    private static final Set<ObjectType> ALARM_SCOPES = Set.of(ObjectType.CLUSTER, ObjectType.NODE, ObjectType.LINK);

    static ProblemSummary of(ProblemList list, ProblemQuery query, ClusterState cluster) {
        if (list.isComplete()) {
            return new ProblemSummary(list, "");
        }
        String reasons = list.unknownNodes().stream()
                .map(node -> cluster.shortName(node)
                        + (isOutdated(node, cluster) ? " needs the upgrade to release 1.4.0" : " did not report"))
                .collect(Collectors.joining(", "));
        return new ProblemSummary(
                NodeStateProblems.addTo(list, query, cluster), "The list of problems is incomplete: " + reasons + ".");
    }

    private static boolean isOutdated(String name, ClusterState cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.isRunning() && node.name().equals(name))
                .anyMatch(node -> String.valueOf(node.version()).matches("(0|1\\.[0-3])\\..*"));
    }

    static ProblemSummary unavailable(String reason, ProblemQuery query, ClusterState cluster) {
        return new ProblemSummary(
                NodeStateProblems.addTo(new ProblemList(List.of(), List.of(), 0), query, cluster),
                "The list of problems has only the state of the nodes, because " + reason + ".");
    }

    /** Returns the problems that are worse than notes. */
    public List<Problem> serious() {
        return list.problems().stream()
                .filter(problem -> problem.level() != ProblemSeverity.INFO)
                .toList();
    }

    /** Returns the titles of the critical problems of nodes, which affect clients of any vhost. */
    public List<String> alarms() {
        return list.flatten()
                .filter(problem -> {
                    ProblemKind kind = ProblemKind.of(problem.kind());
                    return kind != null
                            && ALARM_SCOPES.contains(kind.scope())
                            && kind.severity() == ProblemSeverity.CRITICAL
                            && problem.level() == ProblemSeverity.CRITICAL;
                })
                .map(Problem::title)
                .toList();
    }

    /** Returns the health in one line, such as "2 of 3 nodes · rabbit3@localhost is down · 2 more". */
    Pill pill(ClusterState cluster) {
        int total = cluster.nodes().size();
        String nodes = (total == 1 ? "1 node" : (total - cluster.down().size()) + " of " + total + " nodes") + " · ";
        String incomplete = gap.isEmpty() ? "" : " · list incomplete";
        List<Problem> serious = serious();
        if (!serious.isEmpty()) {
            return Pill.of(
                    list.worst() == ProblemSeverity.CRITICAL ? "bad" : "warn",
                    nodes
                            + serious.get(0).title()
                            + (serious.size() == 1 ? "" : " · " + (serious.size() - 1) + " more")
                            + incomplete);
        }
        if (!gap.isEmpty()) {
            return Pill.of("warn", nodes + "list of problems incomplete");
        }
        return list.flatten()
                .filter(note -> note.hasKind(ProblemKind.NODE_DRAINED))
                .findFirst()
                .map(note -> Pill.of("busy", nodes + note.title()))
                .orElse(Pill.of("ok", nodes + "no problems"));
    }
}
