package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.control.WhatIf;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.DepartureForecast;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ConnectivityReader;
import io.leveret.node.control.view.SyncProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Read-only routes that list queues whose leader lacks messages, and predict the effect of node outages. */
public final class SafetyResource {
    private final ResourceContext resources;

    public SafetyResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(NodeOperations.WHAT_IF, this::whatIf)
                .add(ClusterOperations.INCOMPLETE_QUEUES, request -> listIncompleteQueues());
    }

    private HandlerResponse whatIf(ControlRequest request) {
        String lost = request.query().getOrDefault("lose", "");
        String stopped = request.query().getOrDefault("stop", "");
        String zones = request.query().getOrDefault("lose-zone", "");
        if ((lost + zones).isEmpty() == stopped.isEmpty()) {
            throw ControlApiException.badRequest(
                    "name the nodes in either 'lose' or 'stop', or zones in 'lose-zone', separated by commas");
        }
        // Require up-to-date metadata, since a node that lags or has lost the majority would give a stale result.
        ClusterImage image = Await.result(resources.requireWritable().clusterUpToDate());
        List<NodeName> nodes = Stream.concat(
                        splitNames(lost + stopped).map(name -> resolveMember(image, name)),
                        splitNames(zones).flatMap(zone -> zoneMembers(image, zone).stream()))
                .distinct()
                .toList();
        DepartureForecast.Departure departure =
                stopped.isEmpty() ? DepartureForecast.Departure.LOSS : DepartureForecast.Departure.STOP;
        Connectivity connectivity = new ConnectivityReader(resources.cluster(), image).readAndProbe();
        return HandlerResponse.ok(new DepartureForecast(image, connectivity, departure, nodes)
                .report(resources.cluster().voters()));
    }

    private static Stream<String> splitNames(String list) {
        return list.isEmpty() ? Stream.empty() : Stream.of(list.split(",", -1)).map(String::strip);
    }

    private static List<NodeName> zoneMembers(ClusterImage image, String zone) {
        Map<String, List<NodeName>> zones = image.zones();
        List<NodeName> members = zones.get(zone);
        if (members == null) {
            throw ControlApiException.badRequest(
                    zones.isEmpty()
                            ? "no node has a zone. Set LEVERET_ZONE or node_tags.zone, and finish any upgrade"
                            : "'" + zone + "' is not one of the zones " + zones.keySet());
        }
        return members;
    }

    /** Finds a member by its full name, or by the part before the {@code @} if that is unambiguous. */
    private static NodeName resolveMember(ClusterImage image, String name) {
        List<NodeName> matches = image.nodes().keySet().stream()
                .filter(node -> node.value().equals(name) || node.value().startsWith(name + "@"))
                .toList();
        if (matches.size() != 1) {
            throw ControlApiException.badRequest(
                    "'" + name + "' is not one of the nodes " + image.nodes().keySet());
        }
        return matches.get(0);
    }

    private HandlerResponse listIncompleteQueues() {
        ClusterImage image = resources.cluster().image();
        Map<NodeName, List<QueueName>> incomplete = new SafetyAnalysis(image).incompleteQueuesByNode();
        Map<QueueName, Map<NodeName, MirrorProgress>> progress =
                incomplete.isEmpty() ? Map.of() : SyncProgress.collect(resources.cluster(), image, Selection.ALL);
        List<Map<String, Object>> nodes = new ArrayList<>();
        incomplete.forEach((node, queues) -> nodes.add(Map.of(
                "node", node.value(),
                "count", queues.size(),
                "queues",
                        queues.stream()
                                .limit(WhatIf.NAMED_MAX)
                                .map(queue -> toIncompleteQueue(
                                        Objects.requireNonNull(image.placement(queue)),
                                        progress.getOrDefault(queue, Map.of())))
                                .toList())));
        return HandlerResponse.ok(nodes);
    }

    /** A queue whose leader lacks messages. {@code messages} estimates how many, and is null if unknown. */
    private record IncompleteQueue(
            String vhost, String name, @Nullable Long messages) {}

    private static IncompleteQueue toIncompleteQueue(QueuePlacement queue, Map<NodeName, MirrorProgress> progress) {
        MirrorProgress leader = queue.leader() == null ? null : progress.get(queue.leader());
        return new IncompleteQueue(
                queue.queue().vhost().value(), queue.queue().value(), leader == null ? null : leader.behind());
    }
}
