package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.UnreachablePorts;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.metrics.LinkReport;
import io.leveret.node.metrics.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the {@link Connectivity} of the live nodes from their reports. Its methods block for a few seconds at most. */
public record ConnectivityReader(ClusterView cluster, ClusterImage image) {
    private static final String UNREACHABLE_PORTS_PATH = "/node/process/unreachable-ports";

    /** The protocols needed to replicate and vote. Failures of other ports do not count as a broken link. */
    private static final Set<String> ESSENTIAL_PROTOCOLS = Set.of("link", "Raft");

    /** Probing a port that drops packets takes three seconds. */
    private static final long MAX_PROBE_MILLIS = 5_000;

    /** Collects reports from all live nodes that contain only their link status. */
    public List<NodeReport> reports() {
        return cluster.reports(Set.of(), Selection.ALL);
    }

    public Connectivity read() {
        return fromReports(reports());
    }

    /** Builds the connectivity from reports. Either end may report a broken link; releases before 1.2.0 never do. */
    public Connectivity fromReports(List<NodeReport> reports) {
        return combine(reports, new TreeMap<>());
    }

    /**
     * Like {@link #read}, but every node also probes the others' ports, as required before maintenance. This finds a
     * link that has only just broken, and a blocked Raft port between two followers, which only the next election would
     * use.
     */
    public Connectivity readAndProbe() {
        List<NodeName> live = liveNodes();
        Map<String, CompletableFuture<@Nullable List<BrokenLink>>> probes = probe(live.size() > 1 ? live : List.of());
        return combine(reports(), probes);
    }

    private Connectivity combine(
            List<NodeReport> reports, Map<String, CompletableFuture<@Nullable List<BrokenLink>>> probes) {
        Set<String> responding = reports.stream().map(NodeReport::node).collect(Collectors.toSet());
        probes.keySet().retainAll(responding);
        List<BrokenLink> broken = new ArrayList<>();
        for (List<BrokenLink> result : ClusterView.awaitResponses(List.copyOf(probes.values()), MAX_PROBE_MILLIS)) {
            if (result != null) {
                broken.addAll(result);
            }
        }
        for (NodeReport report : reports) {
            LinkReport links = report.links();
            if (links != null) {
                links.broken()
                        .forEach(peer -> broken.add(BrokenLink.between(report.node(), peer, BrokenLink.LINK_DOWN)));
            }
        }
        broken.removeIf(link -> !isStillLive(link.node()) || !isStillLive(link.peer()));

        return Connectivity.of(
                broken,
                liveNodes().stream()
                        .filter(node -> !responding.contains(node.value()))
                        .toList());
    }

    private List<NodeName> liveNodes() {
        return image.nodes().keySet().stream().filter(image::isLive).sorted().toList();
    }

    /** A node that has stopped since the image was read refuses connections, which is not a partition. */
    private boolean isStillLive(String name) {
        NodeName node = new NodeName(name);
        return image.isLive(node) && cluster.context().store().cluster().isLive(node);
    }

    /** Starts a probe on each node. Sorted by node, so that all nodes report the same cause for a broken link. */
    private Map<String, CompletableFuture<@Nullable List<BrokenLink>>> probe(List<NodeName> nodes) {
        Map<String, CompletableFuture<@Nullable List<BrokenLink>>> probes = new TreeMap<>();
        String path = UNREACHABLE_PORTS_PATH + "?peers="
                + PercentEncoding.encode(nodes.stream().map(NodeName::value).collect(Collectors.joining(",")));
        for (NodeName node : nodes) {
            probes.put(node.value(), cluster.query(node, "GET", path, new byte[0], ConnectivityReader::parseLinks));
        }
        return probes;
    }

    private static List<BrokenLink> parseLinks(byte[] response) {
        return Stream.of(Json.MAPPER.readValue(response, UnreachablePorts[].class))
                .filter(ports -> ports.ports().stream().anyMatch(port -> ESSENTIAL_PROTOCOLS.contains(port.protocol())))
                .map(ports -> BrokenLink.between(ports.from(), ports.to(), ports.describe()))
                .toList();
    }
}
