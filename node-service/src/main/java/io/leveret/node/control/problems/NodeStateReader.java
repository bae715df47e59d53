package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineListing;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.problems.NodeStates.Absence;
import io.leveret.node.control.problems.NodeStates.State;
import io.leveret.node.control.problems.PeerPoller.Responses;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ConnectivityReader;
import io.leveret.node.metrics.LinkReport;
import io.leveret.node.metrics.NodeReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the state of each member from the metadata, the responses of the nodes, and the timeline. Thread-safe. */
record NodeStateReader(ClusterView cluster, Timeline timeline) {
    private static final Set<String> LIVENESS_EVENTS = Stream.of(
                    ClusterEvent.DOWN,
                    ClusterEvent.RETURNED,
                    ClusterEvent.RESTARTED,
                    ClusterEvent.WIPED,
                    ClusterEvent.JOINED)
            .map(ClusterEvent::word)
            .collect(Collectors.toUnmodifiableSet());

    /** @param responses include this node's own */
    NodeStates read(ClusterImage image, Responses responses) {
        NodeName self = cluster.store().localNode();
        // A node takes several seconds to pause, during which it already confirms nothing.
        boolean isInMajority =
                cluster.store().hasMajority() && cluster.peerLinks().reachesMajority();
        boolean hasMajority = isInMajority
                || responses.statuses().entrySet().stream()
                        .anyMatch(entry -> !entry.getKey().equals(self) && isServing(entry.getValue()));
        SortedMap<NodeName, Absence> absences = new TreeMap<>();
        for (NodeName node : image.nodes().keySet()) {
            NodeReport status = responses.statuses().get(node);
            NodeFindings findings = responses.findings().get(node);
            if (findings != null && findings.has(ProblemKind.DISK_HANGING)) {
                absences.put(node, new Absence(State.DISK_HANGING, null));
            } else if (status != null && (!hasMajority || (node.equals(self) ? !isInMajority : status.isPaused()))) {
                absences.put(node, new Absence(State.PAUSED, null));
            } else if (!image.isLive(node) && (isInMajority || status == null)) {
                absences.put(node, outageOf(node));
            } else if (status == null) {
                absences.put(node, new Absence(State.SILENT, null));
            }
        }
        return new NodeStates(
                image,
                cluster.voters(),
                hasMajority,
                absences,
                new ConnectivityReader(cluster, image)
                        .fromReports(List.copyOf(responses.statuses().values())),
                alarmsOf(responses));
    }

    private static Map<NodeName, ProblemKind> alarmsOf(Responses responses) {
        Map<NodeName, ProblemKind> alarms = new HashMap<>();
        responses
                .findings()
                .forEach((node, findings) -> Stream.of(ProblemKind.MEMORY_ALARM, ProblemKind.DISK_ALARM)
                        .filter(findings::has)
                        .forEach(kind -> alarms.putIfAbsent(node, kind)));
        return alarms;
    }

    private static boolean isServing(NodeReport status) {
        LinkReport links = status.links();
        return !status.isPaused() && (links == null || links.acceptsClients());
    }

    /** One node records each event for all, so the time is the same on every node. */
    private Absence outageOf(NodeName node) {
        return timeline
                .list(Map.of("topic", TimelineEntry.CLUSTER, "kind", "node", "name", node.value()))
                .rows()
                .stream()
                .map(TimelineListing.Row::entry)
                .filter(entry -> LIVENESS_EVENTS.contains(entry.action().verb()))
                .findFirst()
                .filter(entry -> entry.action().verb().equals(ClusterEvent.DOWN.word()))
                .map(entry -> new Absence(
                        ClusterEvent.PLANNED_STOP.equals(entry.result().reason()) ? State.STOPPED : State.DOWN,
                        entry.time()))
                .orElse(new Absence(State.DOWN, null));
    }
}
