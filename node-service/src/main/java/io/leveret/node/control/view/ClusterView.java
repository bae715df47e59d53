package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.view.Window;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.spi.PeerLinkStatus;
import io.leveret.node.metrics.LinkReport;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueFault;
import io.leveret.node.metrics.QueueReport;
import io.leveret.node.metrics.QueueReportCache;
import io.leveret.node.runtime.Interruption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The cluster as this node sees it: the metadata, and the reports of the nodes that are up. */
public final class ClusterView {
    /** A node that does not answer within this time is left out of a list. */
    private static final long REPORT_TIMEOUT_MILLIS = 3_000;
    /** A list may be out of date by this much, so that it does not fail. */
    private static final long METADATA_TIMEOUT_MILLIS = 1_000;

    private final ControlContext context;
    private final PeerControlClient peers;

    public ClusterView(ControlContext context, PeerControlClient peers) {
        this.context = context;
        this.peers = peers;
    }

    /**
     * The requested queues.
     *
     * @param windows the figures whose earlier values are wanted
     */
    public record Selection(
            @Nullable VhostName vhost, @Nullable QueueName queue, Map<Window.Figures, Window> windows) {
        public static final Selection ALL = new Selection(null, null);

        public Selection(@Nullable VhostName vhost, @Nullable QueueName queue) {
            this(vhost, queue, Map.of());
        }

        /** Each sample repeats about twelve figures, so this many make an answer of some 25 MB. */
        private static final int MAX_LISTED_SAMPLES = 50_000;

        /** For a list: as {@link #withSamples(ControlRequest)}, but without the windows that would make it too large. */
        public Selection withSamples(ControlRequest request, int objectCount) {
            Map<Window.Figures, Window> allowedWindows =
                    new HashMap<>(withSamples(request).windows());
            allowedWindows.values().removeIf(window -> (long) objectCount * window.samples() > MAX_LISTED_SAMPLES);
            return new Selection(vhost, queue, allowedWindows);
        }

        /** The same queues, with the earlier values that the query asks for. */
        public Selection withSamples(ControlRequest request) {
            Map<Window.Figures, Window> requestedWindows = new EnumMap<>(Window.Figures.class);
            for (Window.Figures metricGroup : Window.Figures.values()) {
                try {
                    Window window = Window.in(request.query(), metricGroup);
                    if (window != null) {
                        requestedWindows.put(metricGroup, window);
                    }
                } catch (IllegalArgumentException e) {
                    throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
                }
            }
            return new Selection(vhost, queue, requestedWindows);
        }

        boolean contains(QueueFault fault) {
            return queue == null
                    ? vhost == null || vhost.value().equals(fault.vhost())
                    : queue.equals(QueueName.of(fault.vhost(), fault.name()));
        }

        Collection<QueuePlacement> placementsIn(ClusterImage image) {
            if (queue != null) {
                QueuePlacement placement = image.placement(queue);
                return placement == null ? List.of() : List.of(placement);
            }
            return vhost == null ? image.placements().values() : image.placements(vhost);
        }
    }

    public ControlContext context() {
        return context;
    }

    /** The metadata. It is up to date if that is quick, else it is what this node has applied. */
    public ClusterImage image() {
        if (!context.store().hasMajority()) {
            // Nobody would answer, and a page that shows the incident asks many times.
            return context.store().cluster();
        }
        try {
            return context.store()
                    .clusterUpToDate()
                    .toCompletableFuture()
                    .get(METADATA_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return context.store().cluster();
        } catch (InterruptedException e) {
            Interruption.restore();
            return context.store().cluster();
        }
    }

    /** The policy matchers of a vhost. */
    public static PolicyMatcher policyMatcher(ClusterImage image, VhostName vhost) {
        return new PolicyMatcher(
                image.definitions().policies(vhost).values(),
                image.definitions().operatorPolicies(vhost).values());
    }

    /** The report of this node alone. */
    public CompletableFuture<NodeReport> localReport(Set<Part> parts, Selection selection) {
        if (parts.contains(Part.TOTALS)) {
            Set<Part> expandedParts = new HashSet<>(parts);
            expandedParts.remove(Part.TOTALS);
            // The totals do not need the exchanges. But nobody else reads them regularly, for their rates.
            expandedParts.addAll(Set.of(Part.QUEUES, Part.CONNECTIONS, Part.CHANNELS, Part.EXCHANGES));
            return localReport(expandedParts, selection).thenApply(Totals::summarize);
        }
        if (!parts.contains(Part.QUEUES)) {
            return buildReport(parts, List.of(), selection);
        }
        boolean isAll = selection.equals(Selection.ALL);
        QueueReportCache cache = context.statistics().queueReportCache();
        List<QueueReport> cachedReports = isAll && parts.contains(Part.RECENT) ? cache.get() : null;
        List<QueueFault> faults = faults(selection);
        Collection<QueuePlacement> placements =
                cachedReports == null ? selection.placementsIn(context.store().cluster()) : List.of();
        return buildReport(parts, placements, selection).thenApply(report -> {
            List<QueueReport> queues = cachedReports == null ? Objects.requireNonNull(report.queues()) : cachedReports;
            if (isAll && cachedReports == null) {
                cache.update(queues);
            }
            return report.withQueues(parts.contains(Part.BY_VHOST) ? Totals.byVhost(queues) : queues, faults);
        });
    }

    /** The report of this node about some queues, with the faults of all. */
    public CompletableFuture<NodeReport> localReport(Collection<QueuePlacement> queues) {
        List<QueueFault> faults = faults(Selection.ALL);
        return buildReport(Set.of(Part.QUEUES), queues, Selection.ALL)
                .thenApply(report -> report.withQueues(Objects.requireNonNull(report.queues()), faults));
    }

    private CompletableFuture<NodeReport> buildReport(
            Set<Part> parts, Collection<QueuePlacement> queues, Selection selection) {
        ClusterImage image = context.store().cluster();
        NodeName self = context.store().localNode();
        List<QueueName> localLeaders = queues.stream()
                .filter(placement -> placement.isLedBy(self))
                .map(QueuePlacement::queue)
                .toList();
        Set<String> owners = localLeaders.stream()
                .map(queue -> image.definitions().owner(queue))
                .filter(Objects::nonNull)
                .map(QueueOwner::toString)
                .collect(Collectors.toSet());
        return context.statistics()
                .report(parts, localLeaders, owners, selection.queue, selection.windows)
                .thenApply(report -> report.withLinks(linkReport()))
                .toCompletableFuture();
    }

    private LinkReport linkReport() {
        PeerLinkStatus links = context.peerLinks();
        return new LinkReport(
                links.brokenPeers().stream().map(NodeName::value).sorted().toList(),
                links.reachesMajority() && !context.listeners().isSuspended());
    }

    private List<QueueFault> faults(Selection selection) {
        Stream<QueueFault> placementFailures = context.planner().failures().entrySet().stream()
                .map(entry -> new QueueFault(
                        entry.getKey().vhost().value(), entry.getKey().value(), false, false, entry.getValue(), true));
        return Stream.concat(context.replicas().faults().stream(), placementFailures)
                .filter(selection::contains)
                .toList();
    }

    /** The reports of all live nodes, without those that do not answer. */
    public List<NodeReport> reports(Set<Part> parts, Selection selection) {
        return collectFromLiveNodes(localReport(parts, selection), node -> fetchReport(node, parts, selection));
    }

    /**
     * The answers of all live nodes to a question about their queues, without those that do not answer.
     *
     * @param local the answer of this node
     */
    public <T> List<T> queryAll(CompletableFuture<T> local, String path, Object request, Class<T> type) {
        byte[] body = Json.toBytes(request);
        return collectFromLiveNodes(
                local, node -> query(node, "POST", path, body, response -> Json.MAPPER.readValue(response, type)));
    }

    /** Sends a read-only request. Completes with null unless the response has status 200. */
    <T> CompletableFuture<@Nullable T> query(
            NodeName node, String method, String path, byte[] body, Function<byte[], T> parser) {
        return new PeerQueries(context, peers)
                .send(node, method, path, body)
                .<@Nullable T>thenApply(response -> response == null ? null : parser.apply(response));
    }

    private <T> List<T> collectFromLiveNodes(
            CompletableFuture<T> local, Function<NodeName, CompletableFuture<@Nullable T>> sender) {
        List<CompletableFuture<@Nullable T>> futures = new ArrayList<>();
        futures.add(local.thenApply(response -> response));
        otherLiveNodes().forEach(node -> futures.add(sender.apply(node)));
        return awaitResponses(futures, REPORT_TIMEOUT_MILLIS).stream()
                .filter(Objects::nonNull)
                .toList();
    }

    private CompletableFuture<@Nullable NodeReport> fetchReport(NodeName node, Set<Part> parts, Selection selection) {
        String query = "?parts="
                + parts.stream()
                        .map(part -> part.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(","));
        VhostName vhost = selection.queue == null ? selection.vhost : selection.queue.vhost();
        if (vhost != null) {
            query += "&vhost=" + PercentEncoding.encode(vhost.value());
        }
        if (selection.queue != null) {
            query += "&queue=" + PercentEncoding.encode(selection.queue.value());
        }
        for (var entry : selection.windows.entrySet()) {
            query += "&" + entry.getKey().age() + "=" + entry.getValue().ageSeconds();
            query += "&" + entry.getKey().interval() + "=" + entry.getValue().everySeconds();
        }
        return query(
                node,
                "GET",
                "/node/report" + query,
                new byte[0],
                response -> Json.MAPPER.readValue(response, NodeReport.class));
    }

    /** The answers to several requests, in the same order. Null for those that fail or take too long. */
    static <T> List<@Nullable T> awaitResponses(List<CompletableFuture<@Nullable T>> futures, long timeoutMillis) {
        List<@Nullable T> responses = new ArrayList<>();
        try {
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                    .get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The answers that have arrived are used.
        } catch (InterruptedException e) {
            Interruption.restore();
        }
        for (CompletableFuture<@Nullable T> future : futures) {
            responses.add(future.isDone() && !future.isCompletedExceptionally() ? future.join() : null);
        }
        return responses;
    }

    /** Forwards a request to the node that can process it. */
    public HandlerResponse forward(NodeName node, String method, String path, byte[] body) {
        PeerControlClient.PeerControlResponse response =
                Await.result(peers.request(context.store().cluster(), node, method, path, body));
        return response.body().length == 0
                ? new HandlerResponse(response.status(), null, Map.of())
                : new HandlerResponse(response.status(), Json.parse(response.body()), Map.of());
    }

    /** The answer of another node to an optional question; null when it does not arrive soon. */
    public @Nullable JsonNode tryGet(NodeName node, String path) {
        return tryGetAll(List.of(node), path).get(node);
    }

    /** The live nodes besides this one. */
    public List<NodeName> otherLiveNodes() {
        return context.store().cluster().otherLiveNodes(context.store().localNode());
    }

    /** This node's items, and then those that the other nodes list at the path. Nodes that do not answer soon are left out. */
    public <T> List<T> collectFromAllNodes(Collection<T> local, String path, Class<T> type) {
        List<T> items = new ArrayList<>(local);
        for (JsonNode response : tryGetAll(otherLiveNodes(), path).values()) {
            response.forEach(element -> items.add(Json.convert(element, type)));
        }
        return items;
    }

    /** Like {@link #tryGet}, for several nodes at once. Nodes that do not answer soon are left out. */
    public Map<NodeName, JsonNode> tryGetAll(Collection<NodeName> nodes, String path) {
        List<NodeName> orderedNodes = List.copyOf(nodes);
        List<CompletableFuture<@Nullable JsonNode>> futures = new ArrayList<>();
        for (NodeName node : orderedNodes) {
            futures.add(query(node, "GET", path, new byte[0], Json::parse));
        }
        List<@Nullable JsonNode> responses = awaitResponses(futures, REPORT_TIMEOUT_MILLIS);
        Map<NodeName, JsonNode> responsesByNode = new LinkedHashMap<>();
        for (int i = 0; i < orderedNodes.size(); i++) {
            JsonNode response = responses.get(i);
            if (response != null) {
                responsesByNode.put(orderedNodes.get(i), response);
            }
        }
        return responsesByNode;
    }

    /** These parts, from a recent reading if the request allows that. */
    public static Set<Part> recentIfAllowed(ControlRequest request, Part... parts) {
        Set<Part> result = new HashSet<>(List.of(parts));
        if (request.flag("recent")) {
            result.add(Part.RECENT);
        }
        return result;
    }

    /** The parts that a query names. */
    public static Set<Part> parseParts(String list) {
        return Arrays.stream(list.split(","))
                .map(name -> name.toUpperCase(Locale.ROOT))
                .flatMap(name ->
                        Arrays.stream(Part.values()).filter(part -> part.name().equals(name)))
                .collect(Collectors.toSet());
    }
}
