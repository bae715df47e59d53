package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.api.Tag;
import io.leveret.model.control.DeletionPreview;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.QueueNames;
import io.leveret.model.control.QueueValues;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.QueueFigures;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.effects.Effects;
import io.leveret.node.control.effects.LiveFacts;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.NodeReport;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the facts for the effects of one change from the nodes, as they are needed. Blocking. Not thread-safe. */
public final class ClusterFacts implements LiveFacts {
    /** Above this many queues, cached statistics are used, because the UI requests previews as the user types. */
    private static final int MAX_QUEUES_FOR_LIVE_STATS = 5_000;

    private final ResourceContext resources;
    private final ClusterImage image;
    private final boolean mayNameBridges;
    private final Map<QueueMeasure, QueueValues> recentValues = new EnumMap<>(QueueMeasure.class);
    private @Nullable Connections connections;

    /** Once a node has timed out, recent statistics are used, so that an import does not wait again for each vhost. */
    private boolean hasSilentNode;

    /** @param counts the number of connections by user and vhost; an empty name stands for all */
    private record Connections(Map<List<String>, Long> counts, boolean isComplete) {}

    /** @param image the metadata before the change */
    public ClusterFacts(ResourceContext resources, ClusterImage image) {
        this(resources, image, true);
    }

    private ClusterFacts(ResourceContext resources, ClusterImage image, boolean mayNameBridges) {
        this.resources = resources;
        this.image = image;
        this.mayNameBridges = mayNameBridges;
    }

    /** Responds with the effects of a deletion, or with the error with which the definitions would refuse it. */
    public static HandlerResponse previewDeletion(ResourceContext resources, DefinitionChange deletion) {
        return previewDeletion(resources, deletion, true);
    }

    /** Previews a deletion that needs only the tag management, which does not suffice to list shovels and upstreams. */
    static HandlerResponse previewDeletion(
            ResourceContext resources, ControlRequest request, DefinitionChange deletion) {
        List<String> tags = resources.permissions(request).tags();
        return previewDeletion(
                resources,
                deletion,
                request.login() == null || Tag.POLICYMAKER.isGrantedBy(tags) || Tag.MONITORING.isGrantedBy(tags));
    }

    private static HandlerResponse previewDeletion(
            ResourceContext resources, DefinitionChange deletion, boolean mayNameBridges) {
        ClusterImage image = resources.cluster().image();
        DefinitionChange.AppliedChange applied = deletion.applyTo(image.definitions());
        Await.throwIfRefused(applied.outcome());
        return HandlerResponse.ok(
                new DeletionPreview(new ClusterFacts(resources, image, mayNameBridges).effectsOf(applied.image())));
    }

    /** Returns the effects of changing the definitions to {@code after}. Call it before making the change. */
    public List<SettingsChange> effectsOf(DefinitionsImage after) {
        return Effects.between(image.definitions(), after, this);
    }

    @Override
    public ClusterImage cluster() {
        return image;
    }

    @Override
    public Statistics statistics(VhostName vhost, List<String> queues) {
        if (hasSilentNode || queues.size() > MAX_QUEUES_FOR_LIVE_STATS) {
            return Statistics.stale(recentStatistics(vhost));
        }
        Map<String, QueueFigures> byName = new HashMap<>();
        ClusterView cluster = resources.cluster();
        List<NodeReport> reports = QueueListResource.reports(cluster, new QueueNames(Map.of(vhost.value(), queues)));
        hasSilentNode = !isComplete(cluster, reports);
        reports.stream()
                .flatMap(report -> Objects.requireNonNull(report.queues()).stream())
                .forEach(queue -> byName.put(queue.name(), queue.figures()));
        return (queue, measure) -> {
            QueueFigures metrics = byName.get(queue);
            return metrics == null || metrics.messages() == null
                    ? null
                    : Long.valueOf((long) measure.of(metrics, null));
        };
    }

    private Statistics recentStatistics(VhostName vhost) {
        Map<String, String> leaders = new HashMap<>();
        for (QueuePlacement placement : image.placements(vhost)) {
            NodeName leader = placement.leader();
            if (leader != null && placement.isOpened()) {
                leaders.put(placement.queue().value(), leader.value());
            }
        }
        return (queue, measure) -> {
            QueueValues values =
                    recentValues.computeIfAbsent(measure, key -> QueueListResource.values(resources.cluster(), key));
            String leader = leaders.get(queue);
            return leader != null && values.nodes().contains(leader)
                    ? Long.valueOf((long) values.of(vhost.value(), queue))
                    : null;
        };
    }

    @Override
    public @Nullable Long countConnections(@Nullable UserName user, @Nullable VhostName vhost) {
        if (connections == null) {
            connections = collectConnections();
        }
        List<String> key = List.of(user == null ? "" : user.value(), vhost == null ? "" : vhost.value());
        return connections.isComplete ? connections.counts.getOrDefault(key, 0L) : null;
    }

    private Connections collectConnections() {
        ClusterView cluster = resources.cluster();
        List<NodeReport> reports = cluster.reports(Set.of(NodeReport.Part.CONNECTIONS), ClusterView.Selection.ALL);
        Map<List<String>, Long> counts = new HashMap<>();
        for (ConnectionView connection : OverviewResource.flatten(reports, NodeReport::connections)) {
            counts.merge(List.of(connection.user(), ""), 1L, Long::sum);
            counts.merge(List.of("", connection.vhost()), 1L, Long::sum);
            counts.merge(List.of(connection.user(), connection.vhost()), 1L, Long::sum);
        }
        return new Connections(counts, isComplete(cluster, reports));
    }

    private static boolean isComplete(ClusterView cluster, List<NodeReport> reports) {
        return reports.size() > cluster.otherLiveNodes().size();
    }

    @Override
    public boolean mayNameBridges() {
        return mayNameBridges;
    }

    @Override
    public long consumerTimeoutMillis() {
        return resources.node().consumerTimeout().toMillis();
    }
}
