package io.leveret.node.control.problems;

import io.leveret.model.FailureTolerance;
import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.model.control.ClockOffsets;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.BrokenLink;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.control.problems.NodeStates.Absence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Finds the problems of the cluster's members, and of the links and clocks between them. Deterministic. */
final class NodeProblems {
    private static final String FORCE_BOOT_ADVICE = " Only if the others are really down and cannot be started in time,"
            + " run leveretctl stop_app, force_boot and start_app on one node.";

    private final NodeStates states;
    private final FailureTolerance tolerance;
    private final List<Finding> findings = new ArrayList<>();

    private NodeProblems(NodeStates states) {
        this.states = states;
        List<String> absent = states.absences().keySet().stream()
                .filter(states.voters()::contains)
                .map(NodeName::value)
                .toList();
        int voters = states.voters().size();
        this.tolerance = new FailureTolerance(voters, voters - absent.size(), absent);
    }

    /** @param clockOffsets in milliseconds by node name */
    static List<Finding> find(NodeStates states, Map<String, Long> clockOffsets) {
        NodeProblems problems = new NodeProblems(states);
        problems.checkMajority();
        states.image().nodes().values().forEach(problems::checkNode);
        states.connectivity().brokenLinks().forEach(problems::addLink);
        problems.checkClocks(clockOffsets);
        return problems.findings;
    }

    private void checkMajority() {
        int voters = tolerance.voters();
        String needs = "It needs " + Majority.of(voters) + " of its " + voters + " members";
        if (!states.hasMajority()) {
            List<String> down = states.absent(ProblemKind.NODE_DOWN);
            String first = down.isEmpty()
                    ? "Check the network and the disks of the nodes."
                    : "Start " + String.join(" and ", down) + ", or repair the network.";
            findings.add(Finding.ofCluster(
                            ProblemKind.NO_MAJORITY,
                            needs + " to reach each other. Until then, the nodes that respond serve no clients.")
                    .nextStep(NextStep.of(first + " The cluster then resumes by itself." + FORCE_BOOT_ADVICE)));
        } else if (voters == 2 && states.absences().isEmpty()) {
            findings.add(Finding.ofCluster(ProblemKind.NO_SPARE_NODE, needs + "."));
        }
    }

    private void checkNode(ClusterNode node) {
        NodeName name = node.name();
        Absence absence = states.absences().get(name);
        if (absence == null) {
            if (node.isDraining()) {
                findings.add(
                        Finding.ofNode(ProblemKind.NODE_DRAINED, name, "It accepts no clients, and gets no leaders.")
                                .nextStep(NextStep.run(
                                        "Revive it when its maintenance is done.", "-n", name.value(), "revive")));
            }
            return;
        }
        switch (absence.state()) {
            case DOWN -> addDown(node, absence, "It has failed, or is cut off from the other nodes.");
            case STOPPED -> addDown(node, absence, "It was stopped.");
            case SILENT -> addDown(node, absence, "It does not respond, but is not yet recorded as down.");
            case PAUSED -> addPaused(name);
            default -> {} // a node reports its hanging disk itself
        }
    }

    private void addDown(ClusterNode node, Absence absence, String what) {
        NodeName name = node.name();
        String evidence = what
                + (node.isWitness() ? " It is a witness: it holds no queues, but its vote is missing." : "")
                + (states.hasMajority() && tolerance.isUsedUp() ? " " + tolerance.warning() : "");
        String quoted = NextStep.quote(name.value());
        String step =
                "Start " + name + " with its data directory. Use systemctl start leveret on its host, its container,"
                        + " or bin/leveret start in a checkout. If its process runs, check the network, and try leveretctl -n "
                        + quoted + " start_app.";
        if (states.hasMajority()) {
            step += " If it is permanently lost, " + (tolerance.needsNewNode() ? "add a node and " : "")
                    + "run leveretctl forget_cluster_node " + quoted + ".";
        }
        findings.add(Finding.ofNode(ProblemKind.NODE_DOWN, name, evidence)
                .since(absence.since())
                .nextStep(NextStep.of(step))
                .causedBy(ProblemKind.NO_MAJORITY));
    }

    private void addPaused(NodeName name) {
        if (states.hasMajority()) {
            boolean hasBrokenLink = !states.connectivity().partitionedFrom(name).isEmpty();
            findings.add(Finding.ofNode(
                            ProblemKind.NODE_PAUSED, name, "It serves no clients. The other nodes have a majority.")
                    .causedBy(hasBrokenLink ? ProblemKind.LINK_BROKEN : null));
        }
    }

    private void addLink(BrokenLink link) {
        findings.add(Finding.of(
                        ProblemKind.LINK_BROKEN,
                        ObjectType.LINK,
                        null,
                        link.node() + " and " + link.peer(),
                        "Both are running, but " + link.cause()
                                + ". Clients of either node cannot use the queues that the other leads.")
                .nextStep(NextStep.of(BrokenLink.ADVICE + " leveretctl cluster_status lists the unreachable ports."))
                .causedBy(ProblemKind.NO_MAJORITY));
    }

    private void checkClocks(Map<String, Long> offsets) {
        long skew = ClockOffsets.skewMillis(offsets.values());
        if (skew >= ClockOffsets.WARNING_MILLIS) {
            String ahead = Collections.max(offsets.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            String behind = Collections.min(offsets.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            findings.add(Finding.ofCluster(
                            ProblemKind.CLOCK_SKEW,
                            "The clock of " + ahead + " is " + Math.round(skew / 1000.0) + " s ahead of that of "
                                    + behind + ".")
                    .nextStep(NextStep.of(ClockOffsets.ADVICE)));
        }
    }
}
