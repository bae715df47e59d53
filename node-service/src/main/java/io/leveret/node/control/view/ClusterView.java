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
    private static final long REPORT_MILLIS_MAX = 3_000;
    /** A list may be out of date by this much, so that it does not fail. */
    private static final long UP_TO_DATE_MILLIS_MAX = 1_000;

    private final ControlContext scope;
    private final PeerControlClient peers;

    public ClusterView(ControlContext scope, PeerControlClient peers) {
        this.scope = scope;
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
        private static final int LISTED_SAMPLES_MAX = 50_000;

        /** For a list: as {@link #withSamples(ControlRequest)}, but without the windows that would make it too large. */
        public Selection withSamples(ControlRequest request, int objects) {
            Map<Window.Figures, Window> fitting =
                    new HashMap<>(withSamples(request).windows());
            fitting.values().removeIf(window -> (long) objects * window.samples() > LISTED_SAMPLES_MAX);
            return new Selection(vhost, queue, fitting);
        }

        /** The same queues, with the earlier values that the query asks for. */
        public Selection withSamples(ControlRequest request) {
            Map<Window.Figures, Window> wanted = new EnumMap<>(Window.Figures.class);
            for (Window.Figures figures : Window.Figures.values()) {
                try {
                    Window window = Window.in(request.query(), figures);
                    if (window != null) {
                        wanted.put(figures, window);
                    }
                } catch (IllegalArgumentException e) {
                    throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
                }
            }
            return new Selection(vhost, queue, wanted);
        }

        boolean contains(QueueFault fault) {
            return queue == null
                    ? vhost == null || vhost.value().equals(fault.vhost())
                    : queue.equals(QueueName.of(fault.vhost(), fault.name()));
        }

        Collection<QueuePlacement> of(ClusterImage image) {
            if (queue != null) {
                QueuePlacement placement = image.placement(queue);
                return placement == null ? List.of() : List.of(placement);
            }
            return vhost == null ? image.placements().values() : image.placements(vhost);
        }
    }

    public ControlContext scope() {
        return scope;
    }

    /** The metadata. It is up to date if that is quick, else it is what this node has applied. */
    public ClusterImage image() {
        if (!scope.store().hasMajority()) {
            // Nobody would answer, and a page that shows the incident asks many times.
            return scope.store().cluster();
        }
        try {
            return scope.store()
                    .clusterUpToDate()
                    .toCompletableFuture()
                    .get(UP_TO_DATE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return scope.store().cluster();
        } catch (InterruptedException e) {
            Interruption.keep();
            return scope.store().cluster();
        }
    }

    /** The policy matchers of a vhost. */
    public static PolicyMatcher policies(ClusterImage image, VhostName vhost) {
        return new PolicyMatcher(
                image.definitions().policies(vhost).values(),
                image.definitions().operatorPolicies(vhost).values());
    }

    /** The report of this node alone. */
    public CompletableFuture<NodeReport> local(Set<Part> parts, Selection selection) {
        if (parts.contains(Part.TOTALS)) {
            Set<Part> all = new HashSet<>(parts);
            all.remove(Part.TOTALS);
            // The totals do not need the exchanges. But nobody else reads them regularly, for their rates.
            all.addAll(Set.of(Part.QUEUES, Part.CONNECTIONS, Part.CHANNELS, Part.EXCHANGES));
            return local(all, selection).thenApply(Totals::summed);
        }
        if (!parts.contains(Part.QUEUES)) {
            return read(parts, List.of(), selection);
        }
        boolean isAll = selection.equals(Selection.ALL);
        QueueReportCache recent = scope.figures().recentQueues();
        List<QueueReport> kept = isAll && parts.contains(Part.RECENT) ? recent.get() : null;
        List<QueueFault> faults = faults(selection);
        Collection<QueuePlacement> asked =
                kept == null ? selection.of(scope.store().cluster()) : List.of();
        return read(parts, asked, selection).thenApply(report -> {
            List<QueueReport> queues = kept == null ? Objects.requireNonNull(report.queues()) : kept;
            if (isAll && kept == null) {
                recent.keep(queues);
            }
            return report.withQueues(parts.contains(Part.BY_VHOST) ? Totals.byVhost(queues) : queues, faults);
        });
    }

    /** The report of this node about some queues, with the faults of all. */
    public CompletableFuture<NodeReport> local(Collection<QueuePlacement> queues) {
        List<QueueFault> faults = faults(Selection.ALL);
        return read(Set.of(Part.QUEUES), queues, Selection.ALL)
                .thenApply(report -> report.withQueues(Objects.requireNonNull(report.queues()), faults));
    }

    private CompletableFuture<NodeReport> read(
            Set<Part> parts, Collection<QueuePlacement> queues, Selection selection) {
        ClusterImage image = scope.store().cluster();
        NodeName self = scope.store().localNode();
        List<QueueName> led = queues.stream()
                .filter(placement -> placement.isLedBy(self))
                .map(QueuePlacement::queue)
                .toList();
        Set<String> owners = led.stream()
                .map(queue -> image.definitions().owner(queue))
                .filter(Objects::nonNull)
                .map(QueueOwner::toString)
                .collect(Collectors.toSet());
        return scope.figures()
                .report(parts, led, owners, selection.queue, selection.windows)
                .thenApply(report -> report.withLinks(linkReport()))
                .toCompletableFuture();
    }

    private LinkReport linkReport() {
        PeerLinkStatus links = scope.peerLinks();
        return new LinkReport(
                links.broken().stream().map(NodeName::value).sorted().toList(),
                links.reachesMajority() && !scope.listeners().areSuspended());
    }

    private List<QueueFault> faults(Selection selection) {
        Stream<QueueFault> ofPlacement = scope.planner().failures().entrySet().stream()
                .map(each -> new QueueFault(
                        each.getKey().vhost().value(), each.getKey().value(), false, false, each.getValue(), true));
        return Stream.concat(scope.replicas().faults().stream(), ofPlacement)
                .filter(selection::contains)
                .toList();
    }

    /** The reports of all live nodes, without those that do not answer. */
    public List<NodeReport> reports(Set<Part> parts, Selection selection) {
        return ofLiveNodes(local(parts, selection), node -> remote(node, parts, selection));
    }

    /**
     * The answers of all live nodes to a question about their queues, without those that do not answer.
     *
     * @param own the answer of this node
     */
    public <T> List<T> answers(CompletableFuture<T> own, String path, Object question, Class<T> type) {
        byte[] body = Json.bytes(question);
        return ofLiveNodes(
                own, node -> query(node, "POST", path, body, response -> Json.MAPPER.readValue(response, type)));
    }

    /** Sends a read-only request. Completes with null unless the response has status 200. */
    <T> CompletableFuture<@Nullable T> query(
            NodeName node, String method, String path, byte[] body, Function<byte[], T> parser) {
        return new PeerQueries(scope, peers)
                .send(node, method, path, body)
                .<@Nullable T>thenApply(response -> response == null ? null : parser.apply(response));
    }

    private <T> List<T> ofLiveNodes(CompletableFuture<T> own, Function<NodeName, CompletableFuture<@Nullable T>> ask) {
        List<CompletableFuture<@Nullable T>> asked = new ArrayList<>();
        asked.add(own.thenApply(answer -> answer));
        others().forEach(node -> asked.add(ask.apply(node)));
        return answered(asked, REPORT_MILLIS_MAX).stream()
                .filter(Objects::nonNull)
                .toList();
    }

    private CompletableFuture<@Nullable NodeReport> remote(NodeName node, Set<Part> parts, Selection selection) {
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
        for (var each : selection.windows.entrySet()) {
            query += "&" + each.getKey().age() + "=" + each.getValue().ageSeconds();
            query += "&" + each.getKey().interval() + "=" + each.getValue().everySeconds();
        }
        return query(
                node,
                "GET",
                "/node/report" + query,
                new byte[0],
                response -> Json.MAPPER.readValue(response, NodeReport.class));
    }

    /** The answers to several requests, in the same order. Null for those that fail or take too long. */
    static <T> List<@Nullable T> answered(List<CompletableFuture<@Nullable T>> asked, long timeoutMillis) {
        List<@Nullable T> answers = new ArrayList<>();
        try {
            CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The answers that have arrived are used.
        } catch (InterruptedException e) {
            Interruption.keep();
        }
        for (CompletableFuture<@Nullable T> one : asked) {
            answers.add(one.isDone() && !one.isCompletedExceptionally() ? one.join() : null);
        }
        return answers;
    }

    /** Forwards a request to the node that can process it. */
    public HandlerResponse forward(NodeName node, String method, String path, byte[] body) {
        PeerControlClient.PeerControlResponse answer =
                Await.result(peers.ask(scope.store().cluster(), node, method, path, body));
        return answer.body().length == 0
                ? new HandlerResponse(answer.status(), null, Map.of())
                : new HandlerResponse(answer.status(), Json.parse(answer.body()), Map.of());
    }

    /** The answer of another node to an optional question; null when it does not arrive soon. */
    public @Nullable JsonNode glance(NodeName node, String path) {
        return glances(List.of(node), path).get(node);
    }

    /** The live nodes besides this one. */
    public List<NodeName> others() {
        return scope.store().cluster().liveBesides(scope.store().localNode());
    }

    /** This node's items, and then those that the other nodes list at the path. Nodes that do not answer soon are left out. */
    public <T> List<T> ofAllNodes(Collection<T> own, String path, Class<T> type) {
        List<T> all = new ArrayList<>(own);
        for (JsonNode answer : glances(others(), path).values()) {
            answer.forEach(each -> all.add(Json.convert(each, type)));
        }
        return all;
    }

    /** Like {@link #glance}, for several nodes at once. Nodes that do not answer soon are left out. */
    public Map<NodeName, JsonNode> glances(Collection<NodeName> nodes, String path) {
        List<NodeName> order = List.copyOf(nodes);
        List<CompletableFuture<@Nullable JsonNode>> asked = new ArrayList<>();
        for (NodeName node : order) {
            asked.add(query(node, "GET", path, new byte[0], Json::parse));
        }
        List<@Nullable JsonNode> answers = answered(asked, REPORT_MILLIS_MAX);
        Map<NodeName, JsonNode> told = new LinkedHashMap<>();
        for (int i = 0; i < order.size(); i++) {
            JsonNode answer = answers.get(i);
            if (answer != null) {
                told.put(order.get(i), answer);
            }
        }
        return told;
    }

    /** These parts, from a recent reading if the request allows that. */
    public static Set<Part> recentIfAllowed(ControlRequest request, Part... parts) {
        Set<Part> all = new HashSet<>(List.of(parts));
        if (request.flag("recent")) {
            all.add(Part.RECENT);
        }
        return all;
    }

    /** The parts that a query names. */
    public static Set<Part> parts(String list) {
        return Arrays.stream(list.split(","))
                .map(word -> word.toUpperCase(Locale.ROOT))
                .flatMap(word ->
                        Arrays.stream(Part.values()).filter(part -> part.name().equals(word)))
                .collect(Collectors.toSet());
    }
}
