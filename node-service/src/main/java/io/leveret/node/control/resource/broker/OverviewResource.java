package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.RabbitMq;
import io.leveret.model.VhostName;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.view.CounterSet;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.OverviewView;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.NodeLoad;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.MissingNodeCollector;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ConnectivityReader;
import io.leveret.node.control.view.Totals;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.NodeTotals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Routes for the cluster overview and the list of nodes. */
public final class OverviewResource {

    public static final String PRODUCT = "Leveret";

    private final ResourceContext resources;
    private final Supplier<String> version;

    public OverviewResource(ResourceContext resources, Supplier<String> version) {
        this.resources = resources;
        this.version = version;
    }

    public void addTo(Routes routes) {
        routes.add(ClusterOperations.OVERVIEW, this::overview)
                .add(NodeOperations.LIST, request -> HandlerResponse.ok(nodes(request)))
                .add(NodeOperations.GET, this::node);
    }

    /** Returns the overview. Totals cover all vhosts for monitoring users and administrators, else the user's own. */
    private HandlerResponse overview(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        DefinitionsImage definitions = image.definitions();
        PermissionChecker permissions = resources.clusterPermissions(request);
        boolean skipStats = request.flag("disable_stats");
        Selection base = Selection.ALL.withSamples(request);
        if (request.login() == null
                || permissions.tags().contains(UserDefinition.MONITORING)
                || permissions.tags().contains(UserDefinition.ADMINISTRATOR)) {
            List<NodeReport> reports = skipStats
                    ? List.of()
                    : cluster.reports(ClusterView.recentIfAllowed(request, Part.TOTALS, Part.NODE), base);
            return HandlerResponse.ok(
                    overview(image, definitions.vhosts().keySet(), Totals.sum(reports), reports, skipStats));
        }
        List<VhostName> vhosts =
                permissions.accessibleVhosts(definitions.vhosts().keySet());
        Set<Part> parts = ClusterView.recentIfAllowed(
                request, Part.QUEUES, Part.BY_VHOST, Part.CONNECTIONS, Part.CHANNELS, Part.NODE);
        List<NodeReport> reports =
                skipStats ? List.of() : cluster.reports(parts, selectVhosts(base, vhosts, image, request));
        Set<String> names = vhosts.stream().map(VhostName::value).collect(Collectors.toSet());
        return HandlerResponse.ok(overview(
                image, vhosts, Totals.visibleTo(request.author(), names::contains, reports), reports, skipStats));
    }

    /**
     * Restricts a statistics query to the user's vhosts. Metric history is computed per queue, so it is omitted from
     * the UI's periodic refresh if there are too many queues.
     */
    private static Selection selectVhosts(
            Selection base, List<VhostName> vhosts, ClusterImage image, ControlRequest request) {
        if (base.windows().isEmpty()) {
            return base;
        }
        VhostName singleVhost = vhosts.size() == 1 ? vhosts.get(0) : null;
        Selection selection = new Selection(singleVhost, null, base.windows());
        int queueCount = singleVhost == null
                ? image.placements().size()
                : image.placements(singleVhost).size();
        return request.flag("recent") ? selection.withSamples(request, queueCount) : selection;
    }

    private OverviewView overview(
            ClusterImage image,
            Collection<VhostName> vhosts,
            NodeTotals totals,
            List<NodeReport> reports,
            boolean skipStats) {
        ClusterView cluster = resources.cluster();
        if (!skipStats) {
            vhosts.forEach(vhost -> ClusterView.reportUncountedNodes(image, vhost));
        }
        List<String> missingNodes = MissingNodeCollector.nodes();
        return new OverviewView(
                RabbitMq.VERSION,
                "basic",
                Map.of(
                        "global",
                        List.of(600, 3600, 28800, 86400),
                        "basic",
                        List.of(600, 3600),
                        "detailed",
                        List.of(600)),
                LocalStatistics.EXCHANGE_TYPES,
                version.get(),
                PRODUCT,
                RabbitMq.VERSION,
                ParameterResource.clusterName(image.definitions()),
                Runtime.version().toString(),
                "Java " + Runtime.version(),
                false,
                false,
                totals.stats(),
                churn(reports),
                totals.queues(),
                new OverviewView.ObjectTotals(
                        totals.connections(),
                        totals.channels(),
                        vhosts.stream()
                                .mapToInt(vhost ->
                                        image.definitions().exchanges(vhost).size())
                                .sum(),
                        vhosts.stream()
                                .mapToInt(vhost ->
                                        image.definitions().queues(vhost).size())
                                .sum(),
                        totals.consumers()),
                0,
                cluster.store().localNode().value(),
                skipStats ? List.of() : cluster.listeners(),
                List.of(),
                missingNodes.isEmpty() ? null : missingNodes);
    }

    public static <T> List<T> flatten(List<NodeReport> reports, Function<NodeReport, @Nullable List<T>> extractor) {
        List<T> list = new ArrayList<>();
        for (NodeReport report : reports) {
            List<T> items = extractor.apply(report);
            if (items != null) {
                list.addAll(items);
            }
        }
        return list;
    }

    private static @Nullable CounterSet churn(List<NodeReport> reports) {
        CounterSet sum = null;
        for (NodeReport report : reports) {
            CounterSet set = report.churn();
            if (set != null) {
                sum = sum == null ? set : sum.plus(set);
            }
        }
        return sum;
    }

    private List<NodeView> nodes(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        Map<String, NodeReport> reports = new HashMap<>();
        List<NodeReport> responses =
                cluster.reports(Set.of(Part.NODE, Part.SET_ASIDE), Selection.ALL.withSamples(request));
        responses.forEach(report -> reports.put(report.node(), report));
        Connectivity connectivity = new ConnectivityReader(cluster, image).fromReports(responses);
        List<NodeView> list = new ArrayList<>();
        for (ClusterNode node : image.nodes().values()) {
            list.add(view(node, reports.get(node.name().value()), image.load(node.name()), connectivity));
        }
        return list;
    }

    private NodeView view(ClusterNode node, @Nullable NodeReport report, NodeLoad load, Connectivity connectivity) {
        MetadataStore store = resources.store();
        boolean isSelf = node.name().equals(store.localNode());
        NodeFigures stats = report == null ? null : report.figures();
        return new NodeView(
                node.name().value(),
                "disc",
                node.isLive() && (isSelf || report != null),
                connectivity.partitionedFrom(node.name()).stream()
                        .map(NodeName::value)
                        .toList(),
                stats,
                node.role(),
                store.cluster().zone(node.name()),
                report == null ? null : report.version(),
                node.name().equals(store.raftLeader()),
                report != null && report.isPaused(),
                load.leaders(),
                load.replicas() - load.leaders(),
                report == null ? null : counters(report),
                report == null ? null : report.memory(),
                store.cluster().isDraining(node.name()),
                isSelf ? SetAsideResource.summary(resources) : report == null ? null : report.setAside(),
                report == null ? null : resources.cluster().clockOffsets().get(report.node()));
    }

    private static @Nullable CounterSet counters(NodeReport report) {
        CounterSet process = report.counters();
        CounterSet churn = report.churn();
        return process == null || churn == null ? churn : process.plus(churn);
    }

    private HandlerResponse node(ControlRequest request) {
        return HandlerResponse.ok(nodes(request).stream()
                .filter(node -> node.name().equals(request.pathParam("name")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound));
    }
}
