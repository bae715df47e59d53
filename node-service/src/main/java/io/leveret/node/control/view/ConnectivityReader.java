package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.ProcessOperations;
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

/** Determines which live nodes can reach each other, from their status reports. Methods block for a few seconds. */
public record ConnectivityReader(ClusterView cluster, ClusterImage image) {

    /** The inter-node protocols needed for replication and voting. Only their ports count towards a partition. */
    private static final Set<String> ESSENTIAL_PROTOCOLS = Set.of("link", "Raft");

    /** Time to wait for port probes. Probing a port that drops packets takes three seconds. */
    private static final long MAX_PROBE_MILLIS = 5_000;

    /** Collects reports from all live nodes that contain only their link status. */
    public List<NodeReport> reports() {
        return cluster.reports(Set.of(), Selection.ALL);
    }

    public Connectivity read() {
        return fromReports(reports());
    }

    /** Derives connectivity from node reports. Either end may report a broken link, from release 1.2.0 onwards. */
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

    /** Whether the node is also live in the latest metadata. A node that just stopped is not a network partition. */
    private boolean isStillLive(String name) {
        NodeName node = new NodeName(name);
        return image.isLive(node) && cluster.store().cluster().isLive(node);
    }

    /** Has each node probe its peers' ports. The result is sorted, so that all nodes report the same cause. */
    private Map<String, CompletableFuture<@Nullable List<BrokenLink>>> probe(List<NodeName> nodes) {
        Map<String, CompletableFuture<@Nullable List<BrokenLink>>> probes = new TreeMap<>();
        String path = ProcessOperations.CHECK_PORTS.path() + "?peers="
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
