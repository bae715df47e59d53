package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.HealthOperations;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.NodeFigures;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.DepartureForecast;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.QuorumRisk;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.broker.OverviewResource;
import io.leveret.node.control.spi.ListenerCertificates;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ConnectivityReader;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueFault;
import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Health checks of alarms, links, certificates and queues. Each responds with 200, or with 503 and a reason. */
public final class HealthResource {
    private static final Map<String, Double> DAYS_PER_UNIT =
            Map.of("days", 1.0, "weeks", 7.0, "months", 365 / 12.0, "years", 365.0);
    private static final String NETWORK_PROBLEMS = "network_problems";

    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneOffset.UTC);

    private final ResourceContext resources;
    private final NodeClock clock;
    private final Supplier<List<ListenerCertificates>> certificates;

    public HealthResource(
            ResourceContext resources, NodeClock clock, Supplier<List<ListenerCertificates>> certificates) {
        this.resources = resources;
        this.clock = clock;
        this.certificates = certificates;
    }

    public void addTo(Routes routes) {
        routes.add(HealthOperations.LOCAL_NODE, whileServing(request -> checkNode(localName())))
                .add(HealthOperations.NAMED_NODE, whileServing(request -> checkNode(request.pathParam("name"))))
                .add(HealthOperations.ALARMS, whileServing(request -> alarms()))
                .add(HealthOperations.LOCAL_ALARMS, whileServing(request -> checkLocalAlarms()))
                .add(HealthOperations.QUORUM_LEADERS, whileServing(this::checkQuorumLeaders))
                .add(HealthOperations.CERTIFICATES, this::checkCertificates)
                .add(HealthOperations.PARTITIONS, request -> checkNetworkPartitions())
                .add(HealthOperations.MIRROR_SYNC_CRITICAL, request -> checkMirrorSyncCritical())
                .add(HealthOperations.QUORUM_CRITICAL, request -> checkQuorumCritical());
    }

    private Routes.Handler whileServing(Routes.Handler check) {
        return whileServing(resources, check);
    }

    /**
     * Makes a check fail where RabbitMQ has closed its HTTP port, which load balancers rely on: on a stopped or paused
     * node, and on one in maintenance mode. As in RabbitMQ, the CLI can still check a node in maintenance mode.
     */
    static Routes.Handler whileServing(ResourceContext resources, Routes.Handler check) {
        return request -> {
            if (request.login() == null) {
                resources.requireWritable();
            } else {
                resources.requireInService();
            }
            return check.handle(request);
        };
    }

    private String localName() {
        return resources.store().localNode().value();
    }

    static HandlerResponse ok() {
        return HandlerResponse.ok(Map.of("status", "ok"));
    }

    static HandlerResponse failed(Map<String, Object> body) {
        return new HandlerResponse(503, body, Map.of());
    }

    private HandlerResponse checkNode(String name) {
        ClusterImage image = resources.cluster().image();
        NodeName node = new NodeName(name);
        if (image.node(node) == null) {
            throw ControlApiException.notFound();
        }
        if (!image.isLive(node)) {
            return failed(Map.of("status", "failed", "reason", "node " + name + " is down"));
        }
        if (name.equals(localName())
                && resources.cluster().peerLinks().brokenPeers().isEmpty()) {
            return checkLocalAlarms();
        }
        List<NodeReport> reports = resources.cluster().reports(Set.of(Part.NODE), Selection.ALL);
        String brokenLinks = new ConnectivityReader(resources.cluster(), image)
                .fromReports(reports).brokenLinks().stream()
                        .filter(link -> link.involves(name))
                        .map(BrokenLink::describe)
                        .collect(Collectors.joining(" "));
        if (!brokenLinks.isEmpty()) {
            return failed(Map.of("status", "failed", "reason", brokenLinks));
        }
        List<NodeReport> nodeReports =
                reports.stream().filter(report -> report.node().equals(name)).toList();
        return nodeReports.isEmpty()
                ? failed(Map.of("status", "failed", "reason", "node " + name + " does not respond"))
                : alarms(nodeReports, "on the node");
    }

    /** Health check for network partitions. Passes only if every live node is confirmed to reach all others. */
    private HandlerResponse checkNetworkPartitions() {
        if (!resources.store().hasMajority()) {
            return failed(Map.of("status", "failed", "reason", QuorumRisk.PAUSED.reason()));
        }
        Connectivity connectivity = probe(resources.cluster().image());
        return connectivity.isFullyConnected()
                ? ok()
                : failed(Map.of(
                        "status",
                        "failed",
                        "reason",
                        "The running nodes are not known to reach each other",
                        NETWORK_PROBLEMS,
                        connectivity.problems()));
    }

    private Connectivity probe(ClusterImage image) {
        return new ConnectivityReader(resources.cluster(), image).readAndProbe();
    }

    private HandlerResponse alarms() {
        return alarms(resources.cluster().reports(Set.of(Part.NODE), Selection.ALL), "in the cluster");
    }

    /** Checks this node's alarms without contacting other nodes. */
    private HandlerResponse checkLocalAlarms() {
        NodeReport localReport = Await.result(resources.cluster().localReport(Set.of(Part.NODE), Selection.ALL));
        return alarms(List.of(localReport), "on the node");
    }

    private static HandlerResponse alarms(List<NodeReport> reports, String location) {
        List<Map<String, String>> alarms =
                reports.stream().flatMap(HealthResource::alarms).toList();
        return alarms.isEmpty()
                ? ok()
                : failed(Map.of(
                        "status", "failed", "reason", "There are alarms in effect " + location, "alarms", alarms));
    }

    private static Stream<Map<String, String>> alarms(NodeReport report) {
        NodeFigures stats = report.figures();
        if (stats == null) {
            return Stream.of();
        }
        Stream<String> memory = Boolean.TRUE.equals(stats.isMemoryAlarm()) ? Stream.of("memory") : Stream.of();
        Stream<String> disk = Boolean.TRUE.equals(stats.isDiskAlarm()) ? Stream.of("disk space") : Stream.of();
        Stream<String> stall = Boolean.TRUE.equals(stats.isDiskHanging()) ? Stream.of("disk response") : Stream.of();
        return Stream.of(memory, disk, stall)
                .flatMap(names -> names)
                .map(resource -> Map.of("node", report.node(), "resource", resource));
    }

    private HandlerResponse checkCertificates(ControlRequest request) {
        Double days = DAYS_PER_UNIT.get(request.pathParam("unit"));
        if (!request.pathParam("within").matches("[0-9]{1,5}") || days == null) {
            throw ControlApiException.badRequest("Invalid expiration value.");
        }
        double seconds = Integer.parseInt(request.pathParam("within"))
                * days
                * Duration.ofDays(1).toSeconds();
        Instant deadline = Instant.ofEpochMilli(clock.currentTimeMillis()).plusSeconds((long) seconds);
        List<Map<String, Object>> expired = certificates.get().stream()
                .filter(certificates -> certificates.isExpiringBy(deadline))
                .map(this::describeExpiring)
                .toList();
        return expired.isEmpty()
                ? ok()
                : failed(Map.of("status", "failed", "reason", "Certificates expiring", "expired", expired));
    }

    private Map<String, Object> describeExpiring(ListenerCertificates listener) {
        return Map.of(
                "node",
                localName(),
                "protocol",
                listener.protocol(),
                "interface",
                listener.address(),
                "port",
                listener.port(),
                "certfile",
                listener.file(),
                "certfile_expires_on",
                formatTimes(listener.expiryTimes()),
                "cacertfile",
                listener.caFile(),
                "cacertfile_expires_on",
                formatTimes(listener.caExpiryTimes()));
    }

    private static List<String> formatTimes(List<Instant> times) {
        return times.stream().map(TIME_FORMAT::format).toList();
    }

    /** Fails if a quorum queue has no leader, or its leader has failed or does not respond. */
    private HandlerResponse checkQuorumLeaders(ControlRequest request) {
        BoundedPattern pattern = BoundedPattern.compile(request.query().getOrDefault("pattern", ""));
        String vhost = request.query().get("vhost");
        ClusterImage image = vhost == null ? resources.cluster().image() : resources.requireVhost(new VhostName(vhost));
        List<NodeReport> reports =
                resources.cluster().reports(Set.of(Part.QUEUES, Part.BY_VHOST, Part.RECENT), Selection.ALL);
        Set<NodeName> responding =
                reports.stream().map(report -> new NodeName(report.node())).collect(Collectors.toSet());
        Set<QueueName> down = OverviewResource.flatten(reports, NodeReport::faults).stream()
                .filter(QueueFault::isDown)
                .map(failure -> QueueName.of(failure.vhost(), failure.name()))
                .collect(Collectors.toSet());
        List<Map<String, String>> queues = image.placements().values().stream()
                .filter(placement -> !responding.contains(placement.leader()) || down.contains(placement.queue()))
                .flatMap(placement -> Stream.ofNullable(image.definitions().queue(placement.queue())))
                .filter(queue -> queue.type() == QueueType.QUORUM)
                .filter(queue -> vhost == null || queue.name().vhost().value().equals(vhost))
                .filter(queue -> pattern.search(queue.name().value()).orElse(true))
                .map(HealthResource::describe)
                .toList();
        return queues.isEmpty()
                ? ok()
                : failed(Map.of(
                        "status",
                        "failed",
                        "reason",
                        "Detected quorum queues without an elected leader",
                        "queues",
                        queues));
    }

    /** Fails if stopping this node would make a mirrored queue unavailable or incomplete. */
    private HandlerResponse checkMirrorSyncCritical() {
        MetadataStore store = resources.store();
        ClusterImage image = resources.cluster().image();
        boolean hasMajority = store.hasMajority();
        Connectivity connectivity = hasMajority ? probe(image) : Connectivity.FULLY_CONNECTED;
        DepartureForecast forecast = new DepartureForecast(
                image, connectivity, DepartureForecast.Departure.STOP, List.of(store.localNode()));
        // A synchronised mirror is of no use if the remaining nodes cannot promote it.
        boolean isConnected = forecast.remainingProblems().isEmpty();
        List<QueueCondition> critical =
                hasMajority && isConnected ? forecast.mirrorCriticalQueues() : forecast.mirroredQueues();
        String reason = hasMajority
                ? "There are classic mirrored queues without online synchronised mirrors"
                : "This node has no majority, so it cannot check if its queues have online synchronised mirrors";
        return critical.isEmpty()
                ? ok()
                : failed(Map.of(
                        "status",
                        "failed",
                        "reason",
                        isConnected ? reason : QuorumRisk.NETWORK_PROBLEMS,
                        "queues",
                        describe(critical),
                        NETWORK_PROBLEMS,
                        connectivity.problems()));
    }

    private HandlerResponse checkQuorumCritical() {
        ClusterImage image = resources.cluster().image();
        MetadataStore store = resources.store();
        boolean hasMajority = store.hasMajority();
        Connectivity connectivity = hasMajority ? probe(image) : Connectivity.FULLY_CONNECTED;
        QuorumRisk risk = hasMajority
                ? QuorumRisk.ofStop(store.localNode(), resources.cluster().voters(), image, connectivity)
                : QuorumRisk.PAUSED;
        if (risk == null) {
            return ok();
        }

        return failed(Map.of(
                "status",
                "failed",
                "reason",
                risk.reason(),
                "queues",
                describe(risk.queues()),
                "lasting",
                risk.isPermanent(),
                NETWORK_PROBLEMS,
                connectivity.problems()));
    }

    private static List<Map<String, String>> describe(List<QueueCondition> queues) {
        return queues.stream()
                .map(condition -> describe(condition.definition()))
                .toList();
    }

    /** Returns a queue's JSON fields. {@code vhost} duplicates {@code virtual_host} for clients of release 0.3.0. */
    private static Map<String, String> describe(QueueDefinition queue) {
        String name = queue.name().value();
        String vhost = queue.name().vhost().value();
        return Map.of(
                "name",
                name,
                "readable_name",
                "queue '" + name + "' in vhost '" + vhost + "'",
                "virtual_host",
                vhost,
                "vhost",
                vhost,
                "type",
                queue.type() == QueueType.CLASSIC
                        ? queue.type().keyword()
                        : queue.type().moduleName());
    }
}
