package io.leveret.admin.web.page;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.control.ClockOffsets;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Fills the gaps of an incomplete list of problems from the state of the nodes, which every release reports. */
final class NodeStateProblems {
    private NodeStateProblems() {}

    static ProblemList addTo(ProblemList list, ProblemQuery query, ClusterState cluster) {
        List<Problem> problems = new ArrayList<>(list.problems());
        for (ProblemKind kind : ProblemKind.values()) {
            List<String> names = affected(kind, cluster);
            boolean isWanted = query.grants(kind.tag())
                    && (query.kinds() == null || query.kinds().contains(kind.word()));
            if (isWanted && !names.isEmpty() && list.flatten().noneMatch(problem -> problem.hasKind(kind))) {
                problems.add(toProblem(kind, names));
            }
        }
        problems.sort(Comparator.comparing(Problem::level));
        return new ProblemList(problems, list.unknownNodes(), list.silences());
    }

    private static List<String> affected(ProblemKind kind, ClusterState cluster) {
        return switch (kind) {
            case NO_MAJORITY -> cluster.hasMajority() ? List.of() : List.of("cluster");
            case NODE_DOWN -> cluster.down();
            case NODE_PAUSED -> cluster.hasMajority() ? nodes(cluster, NodeView::isPaused) : List.of();
            case LINK_BROKEN ->
                cluster.brokenLinks().stream()
                        .map(link -> link.node() + " and " + link.peer())
                        .toList();
            case CLOCK_SKEW -> hasClockSkew(cluster) ? List.of("cluster") : List.of();
            case DISK_HANGING -> nodesWith(cluster, NodeFigures::isDiskHanging);
            case MEMORY_ALARM -> nodesWith(cluster, NodeFigures::isMemoryAlarm);
            case DISK_ALARM -> nodesWith(cluster, NodeFigures::isDiskAlarm);
            case MESSAGES_SET_ASIDE ->
                nodes(
                        cluster,
                        node -> node.setAside() != null && node.setAside().queues() > 0);
            case NODE_DRAINED -> nodes(cluster, NodeView::isDrained);
            default -> List.of();
        };
    }

    private static boolean hasClockSkew(ClusterState cluster) {
        List<Long> offsets = cluster.nodes().stream()
                .map(NodeView::clockOffsetMillis)
                .filter(Objects::nonNull)
                .toList();
        return ClockOffsets.skewMillis(offsets) >= ClockOffsets.WARNING_MILLIS;
    }

    private static List<String> nodesWith(ClusterState cluster, Function<NodeFigures, @Nullable Boolean> flag) {
        return nodes(cluster, node -> node.figures() == null ? null : flag.apply(node.figures()));
    }

    private static List<String> nodes(ClusterState cluster, Function<NodeView, @Nullable Boolean> flag) {
        return cluster.nodes().stream()
                .filter(node -> node.isRunning() && Boolean.TRUE.equals(flag.apply(node)))
                .map(NodeView::name)
                .toList();
    }

    private static Problem toProblem(ProblemKind kind, List<String> names) {
        String severity = (kind.mayBeLower() ? ProblemSeverity.WARNING : kind.severity()).word();
        NextStep step = NextStep.of(kind.nextStep());
        List<AffectedObject> objects = names.stream()
                .map(name -> new AffectedObject(kind.scope().word(), null, name, severity, null, null, 0, "", step))
                .toList();
        String title = kind.title(names.size(), names.get(0));
        return new Problem(kind.word(), severity, title, null, names.size(), objects, "", step, List.of());
    }
}
