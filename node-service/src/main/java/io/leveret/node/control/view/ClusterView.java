package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.Operation;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.view.DiagnosedQueue;
import io.leveret.model.view.ListenerView;
import io.leveret.model.view.Window;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.MissingNodeCollector;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.control.spi.PeerLinkStatus;
import io.leveret.node.control.spi.PlacementControl;
import io.leveret.node.metrics.LinkReport;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueDiagnoses;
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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Gives API handlers a cluster-wide view: the cluster metadata, and statistics collected from the live nodes. */
public final class ClusterView {
    /** Nodes that do not respond within this time are omitted from listings, and reported as missing. */
    private static final long REPORT_TIMEOUT_MILLIS = 3_000;
    /** How long to wait for up-to-date cluster metadata before falling back to this node's local copy. */
    private static final long METADATA_TIMEOUT_MILLIS = 1_000;

    private final MetadataStore store;
    private final Supplier<Set<NodeName>> voters;
    private final PeerLinkStatus peerLinks;
    private final ReportSources sources;
    private final PeerControlClient peers;

    /** The components that contribute to this node's report. */
    public record ReportSources(
            LocalStatistics statistics, LocalLeaders leaders, ListenerControl listeners, PlacementControl planner) {}

    public ClusterView(
            MetadataStore store,
            Supplier<Set<NodeName>> voters,
            PeerLinkStatus peerLinks,
            ReportSources sources,
            PeerControlClient peers) {
        this.store = store;
        this.voters = voters;
        this.peerLinks = peerLinks;
        this.sources = sources;
        this.peers = peers;
    }

    /** Selects which queues to report on, and the time range of history to include for each group of metrics. */
    public record Selection(
            @Nullable VhostName vhost, @Nullable QueueName queue, Map<Window.Figures, Window> windows) {
        public static final Selection ALL = new Selection(null, null);

        public Selection(@Nullable VhostName vhost, @Nullable QueueName queue) {
            this(vhost, queue, Map.of());
        }

        /** Maximum history samples in a listing. At about twelve values each, they make a response of about 25 MB. */
        private static final int MAX_LISTED_SAMPLES = 50_000;

        /** Like {@link #withSamples(ControlRequest)}, but omits history that is too large for this many objects. */
        public Selection withSamples(ControlRequest request, int objectCount) {
            Map<Window.Figures, Window> allowed =
                    new HashMap<>(withSamples(request).windows());
            allowed.values().removeIf(window -> (long) objectCount * window.samples() > MAX_LISTED_SAMPLES);
            return new Selection(vhost, queue, allowed);
        }

        /** Returns a copy of this selection with the metric history ranges that the query string requests. */
        public Selection withSamples(ControlRequest request) {
            Map<Window.Figures, Window> requested = new EnumMap<>(Window.Figures.class);
            for (Window.Figures group : Window.Figures.values()) {
                try {
                    Window window = Window.in(request.query(), group);
                    if (window != null) {
                        requested.put(group, window);
                    }
                } catch (IllegalArgumentException e) {
                    throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
                }
            }
            return new Selection(vhost, queue, requested);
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

    public MetadataStore store() {
        return store;
    }

    /** Returns the nodes that count towards the Raft majority. */
    public Set<NodeName> voters() {
        return voters.get();
    }

    public PeerLinkStatus peerLinks() {
        return peerLinks;
    }

    /** Returns the listeners of all nodes that respond. */
    public List<ListenerView> listeners() {
        return collectAll(sources.listeners.openListeners(), "/node/listeners", ListenerView.class);
    }

    /** Diagnoses the queues that this node leads. */
    public QueueDiagnoses.Findings localDiagnoses() {
        Collection<QueuePlacement> queues = store.cluster().placements().values();
        QueueDiagnoses.Findings findings =
                sources.statistics.diagnoses().list(queues.size(), () -> Await.result(sources.leaders.flows(queues)));
        List<DiagnosedQueue> diagnosed = new ArrayList<>(findings.queues());
        for (QueueFault fault : sources.leaders.faults()) {
            QueuePlacement queue = store.cluster().placement(QueueName.of(fault.vhost(), fault.name()));
            if (fault.isDown() && queue != null && queue.isLedBy(store.localNode())) {
                diagnosed.add(QueueDiagnoses.down(queue.queue(), fault.reason()));
            }
        }
        return new QueueDiagnoses.Findings(diagnosed, findings.backlogs());
    }

    CompletionStage<Map<NodeName, MirrorProgress>> localMirrorProgress(QueueName queue) {
        return sources.leaders.mirrorProgress(queue);
    }

    /** Returns up-to-date cluster metadata if that is quickly available, or else this node's possibly stale copy. */
    public ClusterImage image() {
        if (!store.hasMajority()) {
            // Without a majority the read would only time out, and the UI makes many such calls during an incident.
            return store.cluster();
        }
        try {
            return store.clusterUpToDate().toCompletableFuture().get(METADATA_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return store.cluster();
        } catch (InterruptedException e) {
            Interruption.restore();
            return store.cluster();
        }
    }

    public static PolicyMatcher policyMatcher(ClusterImage image, VhostName vhost) {
        return new PolicyMatcher(
                image.definitions().policies(vhost).values(),
                image.definitions().operatorPolicies(vhost).values());
    }

    /** Builds the requested sections of this node's statistics report. */
    public CompletableFuture<NodeReport> localReport(Set<Part> parts, Selection selection) {
        if (parts.contains(Part.TOTALS)) {
            Set<Part> expanded = new HashSet<>(parts);
            expanded.remove(Part.TOTALS);
            // Exchanges are not part of the totals, but only this call samples them regularly, as their rates need.
            expanded.addAll(Set.of(Part.QUEUES, Part.CONNECTIONS, Part.CHANNELS, Part.EXCHANGES));
            return localReport(expanded, selection).thenApply(Totals::summarize);
        }
        if (!parts.contains(Part.QUEUES)) {
            return buildReport(parts, List.of(), selection);
        }
        boolean isAll = selection.equals(Selection.ALL);
        QueueReportCache cache = sources.statistics.queueReportCache();
        List<QueueReport> cached = isAll && parts.contains(Part.RECENT) ? cache.get() : null;
        List<QueueFault> faults = faults(selection);
        Collection<QueuePlacement> placements = cached == null ? selection.placementsIn(store.cluster()) : List.of();
        return buildReport(parts, placements, selection).thenApply(report -> {
            List<QueueReport> queues = cached == null ? Objects.requireNonNull(report.queues()) : cached;
            if (isAll && cached == null) {
                cache.update(queues);
            }
            return report.withQueues(parts.contains(Part.BY_VHOST) ? Totals.byVhost(queues) : queues, faults);
        });
    }

    /** Builds this node's statistics report for the given queues. Its error list covers all queues. */
    public CompletableFuture<NodeReport> localReport(Collection<QueuePlacement> queues) {
        List<QueueFault> faults = faults(Selection.ALL);
        return buildReport(Set.of(Part.QUEUES), queues, Selection.ALL)
                .thenApply(report -> report.withQueues(Objects.requireNonNull(report.queues()), faults));
    }

    private CompletableFuture<NodeReport> buildReport(
            Set<Part> parts, Collection<QueuePlacement> queues, Selection selection) {
        ClusterImage image = store.cluster();
        NodeName self = store.localNode();
        List<QueueName> leaders = queues.stream()
                .filter(placement -> placement.isLedBy(self))
                .map(QueuePlacement::queue)
                .toList();
        Set<String> owners = leaders.stream()
                .map(queue -> image.definitions().owner(queue))
                .filter(Objects::nonNull)
                .map(QueueOwner::toString)
                .collect(Collectors.toSet());
        return sources.statistics
                .report(parts, leaders, owners, selection.queue, selection.windows)
                .thenApply(report -> report.withLinks(linkReport()))
                .toCompletableFuture();
    }

    private LinkReport linkReport() {
        return new LinkReport(
                peerLinks.brokenPeers().stream().map(NodeName::value).sorted().toList(),
                peerLinks.reachesMajority() && !sources.listeners.isSuspended());
    }

    private List<QueueFault> faults(Selection selection) {
        Stream<QueueFault> failures = sources.planner.failures().entrySet().stream()
                .map(entry -> new QueueFault(
                        entry.getKey().vhost().value(), entry.getKey().value(), false, false, entry.getValue(), true));
        return Stream.concat(sources.leaders.faults().stream(), failures)
                .filter(selection::contains)
                .toList();
    }

    /** Collects the reports of all live nodes, omitting those that do not respond. */
    public List<NodeReport> reports(Set<Part> parts, Selection selection) {
        return gather(() -> localReport(parts, selection), node -> fetchReport(node, parts, selection));
    }

    /** POSTs a query to the other live nodes, and returns the local result followed by their successful responses. */
    public <T> List<T> queryAll(CompletableFuture<T> local, String path, Object request, Class<T> type) {
        byte[] body = Json.toBytes(request);
        return gather(
                () -> local, node -> query(node, "POST", path, body, bytes -> Json.MAPPER.readValue(bytes, type)));
    }

    /** Like {@link #queryAll}, but computes the local result on the calling thread while the others compute theirs. */
    public <T> List<T> queryAllBlocking(Supplier<T> local, String path, Object request, Class<T> type) {
        byte[] body = Json.toBytes(request);
        return gather(
                () -> CompletableFuture.completedFuture(local.get()),
                node -> query(node, "POST", path, body, bytes -> Json.MAPPER.readValue(bytes, type)));
    }

    /** Sends a read-only request. Completes with null unless the response has status 200. */
    public <T> CompletableFuture<@Nullable T> query(
            NodeName node, String method, String path, byte[] body, Function<byte[], T> parser) {
        return new PeerQueries(store, peerLinks, peers)
                .send(node, method, path, body)
                .<@Nullable T>thenApply(response -> response == null ? null : parser.apply(response));
    }

    /** Sends the requests, then starts the local query. Returns the results that arrive, with the local one first. */
    private <T> List<T> gather(
            Supplier<CompletableFuture<T>> local, Function<NodeName, CompletableFuture<@Nullable T>> sender) {
        List<NodeName> nodes = new ArrayList<>(otherLiveNodes());
        List<CompletableFuture<@Nullable T>> futures = new ArrayList<>();
        nodes.forEach(node -> futures.add(sender.apply(node)));
        nodes.add(0, store.localNode());
        futures.add(0, local.get().thenApply(response -> response));
        return List.copyOf(awaitByNode(nodes, futures).values());
    }

    /** Waits for one response per node, and reports the nodes without one as missing. */
    private static <T> Map<NodeName, T> awaitByNode(
            List<NodeName> nodes, List<CompletableFuture<@Nullable T>> futures) {
        List<@Nullable T> responses = awaitResponses(futures, REPORT_TIMEOUT_MILLIS);
        Map<NodeName, T> byNode = new LinkedHashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            T response = responses.get(i);
            if (response == null) {
                MissingNodeCollector.add(nodes.get(i));
            } else {
                byNode.put(nodes.get(i), response);
            }
        }
        return byNode;
    }

    /** Reports the stopped nodes that store leaderless queues of a vhost as missing, since nobody counts those. */
    public static void reportUncountedNodes(ClusterImage image, VhostName vhost) {
        if (!image.nodes().keySet().stream().allMatch(image::isLive)) {
            image.placements(vhost).stream()
                    .filter(placement -> placement.leader() == null)
                    .flatMap(placement -> placement.nodes().stream())
                    .filter(node -> !image.isLive(node))
                    .forEach(MissingNodeCollector::add);
        }
    }

    /** Requests a report without statistics, which says whether the node is paused and which of its links are broken. */
    public CompletableFuture<@Nullable NodeReport> fetchStatus(NodeName node) {
        return fetchReport(node, Set.of(), Selection.ALL);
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
                PeerOperations.REPORT.path() + query,
                new byte[0],
                response -> Json.MAPPER.readValue(response, NodeReport.class));
    }

    /** Waits for the responses and returns them in order, with null for each request that failed or timed out. */
    public static <T> List<@Nullable T> awaitResponses(
            List<CompletableFuture<@Nullable T>> futures, long timeoutMillis) {
        List<@Nullable T> responses = new ArrayList<>();
        try {
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                    .get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Use the responses that have arrived.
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
                Await.result(peers.request(store.cluster(), node, method, path, body));
        return response.body().length == 0
                ? new HandlerResponse(response.status(), null, Map.of())
                : new HandlerResponse(response.status(), Json.parse(response.body()), Map.of());
    }

    /** Sends a best-effort GET to another node. Returns null if it fails or times out. */
    public @Nullable JsonNode tryGet(NodeName node, String path) {
        return tryGetAll(List.of(node), path).get(node);
    }

    /** Returns the known offsets of the live nodes' clocks from this node's, in milliseconds by node name. */
    public Map<String, Long> clockOffsets() {
        Map<String, Long> offsets = new HashMap<>(Map.of(store.localNode().value(), 0L));
        for (NodeName node : otherLiveNodes()) {
            Long offset = peers.clockOffsetMillis(store.cluster(), node);
            if (offset != null) {
                offsets.put(node.value(), offset);
            }
        }
        return offsets;
    }

    public List<NodeName> otherLiveNodes() {
        return store.cluster().otherLiveNodes(store.localNode());
    }

    /** Concatenates the local items with the list that each other node serves at the path, skipping slow nodes. */
    public <T> List<T> collectAll(Collection<T> local, String path, Class<T> type) {
        List<T> items = new ArrayList<>(local);
        for (JsonNode response : tryGetAll(otherLiveNodes(), path).values()) {
            response.forEach(element -> items.add(Json.convert(element, type)));
        }
        return items;
    }

    public <T> List<T> collectAll(Collection<T> local, Operation<List<T>> operation) {
        @SuppressWarnings("unchecked") // the response type of a list is that of its elements
        Class<T> type = (Class<T>) operation.responseType();
        return collectAll(local, operation.path(), type);
    }

    /** Like {@link #tryGet}, for several nodes in parallel. Nodes that time out are omitted. */
    public Map<NodeName, JsonNode> tryGetAll(Collection<NodeName> nodes, String path) {
        List<NodeName> orderedNodes = List.copyOf(nodes);
        List<CompletableFuture<@Nullable JsonNode>> futures = new ArrayList<>();
        for (NodeName node : orderedNodes) {
            futures.add(query(node, "GET", path, new byte[0], Json::parse));
        }
        return awaitByNode(orderedNodes, futures);
    }

    /** Returns the given report sections, plus {@code RECENT} if the request accepts cached statistics. */
    public static Set<Part> recentIfAllowed(ControlRequest request, Part... parts) {
        Set<Part> result = new HashSet<>(List.of(parts));
        if (request.flag("recent")) {
            result.add(Part.RECENT);
        }
        return result;
    }

    /** Parses a comma-separated list of report parts, ignoring unknown names. */
    public static Set<Part> parseParts(String list) {
        return Arrays.stream(list.split(","))
                .map(name -> name.toUpperCase(Locale.ROOT))
                .flatMap(name ->
                        Arrays.stream(Part.values()).filter(part -> part.name().equals(name)))
                .collect(Collectors.toSet());
    }
}
