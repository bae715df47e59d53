package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.RabbitMq;
import io.leveret.model.VhostName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.view.CounterSet;
import io.leveret.model.view.ListenerView;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.OverviewView;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeLoad;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ControlContext;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The overview of the cluster, its nodes, and requests that concern the whole cluster. */
public final class OverviewResource {

    public static final String PRODUCT = "Leveret";

    private final ResourceContext resources;

    public OverviewResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "overview", this::overview)
                .add("GET", "nodes", request -> HandlerResponse.of(nodes(request)))
                .add("GET", "nodes/{node}", this::node);
    }

    /** The tags monitoring and administrator show the whole cluster. Other users get the totals of their vhosts. */
    private HandlerResponse overview(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        DefinitionsImage definitions = image.definitions();
        PermissionChecker rights = resources.rightsInCluster(request);
        boolean isPlain = request.flag("disable_stats");
        Selection all = Selection.ALL.withSamples(request);
        if (request.login() == null
                || rights.tags().contains(UserDefinition.MONITORING)
                || rights.tags().contains(UserDefinition.ADMINISTRATOR)) {
            List<NodeReport> reports = isPlain
                    ? List.of()
                    : cluster.reports(ClusterView.recentIfAllowed(request, Part.TOTALS, Part.NODE), all);
            return HandlerResponse.of(
                    overview(image, definitions.vhosts().keySet(), Totals.sum(reports), reports, isPlain));
        }
        List<VhostName> own = rights.enterable(definitions.vhosts().keySet());
        Set<Part> parts = ClusterView.recentIfAllowed(
                request, Part.QUEUES, Part.BY_VHOST, Part.CONNECTIONS, Part.CHANNELS, Part.NODE);
        List<NodeReport> reports = isPlain ? List.of() : cluster.reports(parts, ofVhosts(all, own, image, request));
        Set<String> names = own.stream().map(VhostName::value).collect(Collectors.toSet());
        return HandlerResponse.of(
                overview(image, own, Totals.seenBy(request.author(), names::contains, reports), reports, isPlain));
    }

    /** Samples are computed queue by queue. A page asks for them at each refresh, so it gets none for too many queues. */
    private static Selection ofVhosts(Selection all, List<VhostName> own, ClusterImage image, ControlRequest request) {
        if (all.windows().isEmpty()) {
            return all;
        }
        VhostName only = own.size() == 1 ? own.get(0) : null;
        Selection selection = new Selection(only, null, all.windows());
        int queues = only == null
                ? image.placements().size()
                : image.placements(only).size();
        return request.flag("recent") ? selection.withSamples(request, queues) : selection;
    }

    private OverviewView overview(
            ClusterImage image,
            Collection<VhostName> vhosts,
            NodeTotals totals,
            List<NodeReport> reports,
            boolean isPlain) {
        ClusterView cluster = resources.cluster();
        ControlContext scope = cluster.scope();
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
                scope.version(),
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
                scope.store().localNode().value(),
                isPlain ? List.of() : listeners(cluster),
                List.of());
    }

    static <T> List<T> all(List<NodeReport> reports, Function<NodeReport, @Nullable List<T>> part) {
        List<T> list = new ArrayList<>();
        for (NodeReport report : reports) {
            List<T> some = part.apply(report);
            if (some != null) {
                list.addAll(some);
            }
        }
        return list;
    }

    private static @Nullable CounterSet churn(List<NodeReport> reports) {
        CounterSet sum = null;
        for (NodeReport report : reports) {
            CounterSet each = report.churn();
            if (each != null) {
                sum = sum == null ? each : sum.plus(each);
            }
        }
        return sum;
    }

    /** The listeners of the nodes that answer. */
    public static List<ListenerView> listeners(ClusterView cluster) {
        return cluster.ofAllNodes(cluster.scope().listeners().open(), "/node/listeners", ListenerView.class);
    }

    private List<NodeView> nodes(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        Map<String, NodeReport> reports = new HashMap<>();
        List<NodeReport> responses =
                cluster.reports(Set.of(Part.NODE, Part.SET_ASIDE), Selection.ALL.withSamples(request));
        responses.forEach(report -> reports.put(report.node(), report));
        Connectivity connectivity = new ConnectivityReader(cluster, image).from(responses);
        List<NodeView> list = new ArrayList<>();
        for (ClusterNode node : image.nodes().values()) {
            list.add(view(node, reports.get(node.name().value()), image.load(node.name()), connectivity));
        }
        return list;
    }

    private NodeView view(ClusterNode node, @Nullable NodeReport report, NodeLoad load, Connectivity connectivity) {
        ControlContext scope = resources.scope();
        boolean isSelf = node.name().equals(scope.store().localNode());
        NodeFigures figures = report == null ? null : report.figures();
        return new NodeView(
                node.name().value(),
                "disc",
                node.isLive() && (isSelf || report != null),
                connectivity.partitionedFrom(node.name()).stream()
                        .map(NodeName::value)
                        .toList(),
                figures,
                node.role(),
                scope.store().cluster().zone(node.name()),
                report == null ? null : report.version(),
                node.name().equals(scope.store().raftLeader()),
                report != null && report.isPaused(),
                load.leaders(),
                load.replicas() - load.leaders(),
                report == null ? null : counters(report),
                report == null ? null : report.memory(),
                scope.store().cluster().isDraining(node.name()),
                isSelf ? SetAsideResource.summary(resources) : report == null ? null : report.setAside());
    }

    private static @Nullable CounterSet counters(NodeReport report) {
        CounterSet process = report.counters();
        CounterSet churn = report.churn();
        return process == null || churn == null ? churn : process.plus(churn);
    }

    private HandlerResponse node(ControlRequest request) {
        return HandlerResponse.of(nodes(request).stream()
                .filter(node -> node.name().equals(request.part("node")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound));
    }
}
