package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.ListenerView;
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
import io.leveret.node.control.spi.ListenerCertificates;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ConnectivityReader;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The health checks for monitoring. They answer 200 or 503, with a sentence. */
public final class HealthResource {
    private static final Map<String, Double> DAYS =
            Map.of("days", 1.0, "weeks", 7.0, "months", 365 / 12.0, "years", 365.0);
    /** Other names that RabbitMQ takes for its listeners. */
    private static final Map<String, String> PROTOCOL_ALIASES = Map.of(
            "stomps", "stomp/ssl",
            "stomp/tls", "stomp/ssl",
            "web-stomp", "http/web-stomp",
            "web_stomp", "http/web-stomp",
            "web-stomp/ssl", "https/web-stomp",
            "web-stomp/tls", "https/web-stomp");

    private static final String NETWORK_PROBLEMS = "network_problems";

    private static final DateTimeFormatter TIMES =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneOffset.UTC);

    private final ResourceContext resources;
    private final NodeClock clock;

    public HealthResource(ResourceContext resources, NodeClock clock) {
        this.resources = resources;
        this.clock = clock;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "healthchecks/node", request -> node(localName()))
                .add("GET", "healthchecks/node/{node}", request -> node(request.part("node")))
                .add("GET", "health/checks/alarms", request -> alarms())
                .add("GET", "health/checks/local-alarms", request -> localAlarms())
                .add("GET", "health/checks/certificate-expiration/{within}/{unit}", this::certificates)
                .add("GET", "health/checks/port-listener/{port}", this::port)
                .add("GET", "health/checks/protocol-listener/{protocol}", this::protocol)
                .add("GET", "health/checks/virtual-hosts", request -> ok())
                .add("GET", "health/checks/network-partitions", request -> networkPartitions())
                .add("GET", "health/checks/node-is-mirror-sync-critical", request -> mirrorSyncCritical())
                .add("GET", "health/checks/node-is-quorum-critical", request -> quorumCritical());
    }

    private String localName() {
        return resources.scope().store().localNode().value();
    }

    private static HandlerResponse ok() {
        return HandlerResponse.of(Map.of("status", "ok"));
    }

    private static HandlerResponse failed(Map<String, Object> body) {
        return new HandlerResponse(503, body, Map.of());
    }

    private HandlerResponse node(String name) {
        ClusterImage image = resources.cluster().image();
        NodeName node = new NodeName(name);
        if (image.node(node) == null) {
            throw ControlApiException.notFound();
        }
        if (!image.isLive(node)) {
            return failed(Map.of("status", "failed", "reason", "node " + name + " is down"));
        }
        if (name.equals(localName()) && resources.scope().peerLinks().broken().isEmpty()) {
            return localAlarms();
        }
        List<NodeReport> reports = resources.cluster().reports(Set.of(Part.NODE), Selection.ALL);
        String brokenLinks = new ConnectivityReader(resources.cluster(), image)
                .from(reports).brokenLinks().stream()
                        .filter(link -> link.involves(name))
                        .map(BrokenLink::describe)
                        .collect(Collectors.joining(" "));
        if (!brokenLinks.isEmpty()) {
            return failed(Map.of("status", "failed", "reason", brokenLinks));
        }
        List<NodeReport> own =
                reports.stream().filter(report -> report.node().equals(name)).toList();
        return own.isEmpty()
                ? failed(Map.of("status", "failed", "reason", "node " + name + " does not answer"))
                : alarms(own, "on the node");
    }

    /** Whether all live nodes are known to reach each other. */
    private HandlerResponse networkPartitions() {
        if (!resources.scope().store().hasMajority()) {
            return failed(Map.of("status", "failed", "reason", QuorumRisk.PAUSED.reason()));
        }
        Connectivity connectivity = probe(resources.cluster().image());
        return connectivity.isComplete()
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

    /** The alarms of this node, without a request to the others. */
    private HandlerResponse localAlarms() {
        NodeReport own = Await.result(resources.cluster().local(Set.of(Part.NODE), Selection.ALL));
        return alarms(List.of(own), "on the node");
    }

    private static HandlerResponse alarms(List<NodeReport> reports, String where) {
        List<Map<String, String>> alarms =
                reports.stream().flatMap(HealthResource::alarms).toList();
        return alarms.isEmpty()
                ? ok()
                : failed(Map.of("status", "failed", "reason", "There are alarms in effect " + where, "alarms", alarms));
    }

    private static Stream<Map<String, String>> alarms(NodeReport report) {
        NodeFigures figures = report.figures();
        if (figures == null) {
            return Stream.of();
        }
        Stream<String> memory = Boolean.TRUE.equals(figures.isMemoryAlarm()) ? Stream.of("memory") : Stream.of();
        Stream<String> disk = Boolean.TRUE.equals(figures.isDiskAlarm()) ? Stream.of("disk space") : Stream.of();
        Stream<String> hang = Boolean.TRUE.equals(figures.isDiskHanging()) ? Stream.of("disk response") : Stream.of();
        return Stream.of(memory, disk, hang)
                .flatMap(each -> each)
                .map(resource -> Map.of("node", report.node(), "resource", resource));
    }

    private HandlerResponse certificates(ControlRequest request) {
        Double days = DAYS.get(request.part("unit"));
        if (!request.part("within").matches("[0-9]{1,5}") || days == null) {
            throw ControlApiException.badRequest("Invalid expiration value.");
        }
        double seconds = Integer.parseInt(request.part("within"))
                * days
                * Duration.ofDays(1).toSeconds();
        Instant by = Instant.ofEpochMilli(clock.currentTimeMillis()).plusSeconds((long) seconds);
        List<Map<String, Object>> expired = resources.scope().certificates().read().stream()
                .filter(each -> each.isExpiringBy(by))
                .map(this::expiring)
                .toList();
        return expired.isEmpty()
                ? ok()
                : failed(Map.of("status", "failed", "reason", "Certificates expiring", "expired", expired));
    }

    private Map<String, Object> expiring(ListenerCertificates listener) {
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
                shown(listener.expire()),
                "cacertfile",
                listener.authoritiesFile(),
                "cacertfile_expires_on",
                shown(listener.authoritiesExpire()));
    }

    private static List<String> shown(List<Instant> times) {
        return times.stream().map(TIMES::format).toList();
    }

    private HandlerResponse port(ControlRequest request) {
        if (!request.part("port").matches("[0-9]{1,5}")) {
            throw ControlApiException.badRequest("Invalid port");
        }
        int port = Integer.parseInt(request.part("port"));
        List<Integer> ports = resources.scope().listeners().open().stream()
                .map(ListenerView::port)
                .toList();
        return ports.contains(port)
                ? HandlerResponse.of(Map.of("status", "ok", "port", port))
                : failed(Map.of("status", "failed", "reason", "No active listener", "missing", port, "ports", ports));
    }

    private HandlerResponse protocol(ControlRequest request) {
        String asked = request.part("protocol");
        String protocol = asked.startsWith("amqp0") ? "amqp" : PROTOCOL_ALIASES.getOrDefault(asked, asked);
        List<String> protocols = resources.scope().listeners().open().stream()
                .map(ListenerView::protocol)
                .toList();
        return protocols.contains(protocol)
                ? HandlerResponse.of(Map.of("status", "ok", "protocol", protocol))
                : failed(Map.of(
                        "status", "failed", "reason", "No active listener", "missing", asked, "protocols", protocols));
    }

    /** Whether a mirrored queue would stop or lack messages if this node stopped. */
    private HandlerResponse mirrorSyncCritical() {
        MetadataStore store = resources.scope().store();
        ClusterImage image = resources.cluster().image();
        boolean hasMajority = store.hasMajority();
        Connectivity connectivity = hasMajority ? probe(image) : Connectivity.COMPLETE;
        DepartureForecast stop = new DepartureForecast(
                image, connectivity, DepartureForecast.Departure.STOP, List.of(store.localNode()));
        // A synchronised mirror is of no use if the remaining nodes cannot promote it.
        boolean isConnected = stop.remainingProblems().isEmpty();
        List<QueueCondition> critical = hasMajority && isConnected ? stop.mirrorCritical() : stop.mirrored();
        String reason = hasMajority
                ? "There are classic mirrored queues without online synchronised mirrors"
                : "This node has no majority, so it cannot tell whether its queues have online synchronised mirrors";
        return critical.isEmpty()
                ? ok()
                : failed(Map.of(
                        "status",
                        "failed",
                        "reason",
                        isConnected ? reason : QuorumRisk.NETWORK_PROBLEMS,
                        "queues",
                        named(critical),
                        NETWORK_PROBLEMS,
                        connectivity.problems()));
    }

    private HandlerResponse quorumCritical() {
        ClusterImage image = resources.cluster().image();
        MetadataStore store = resources.scope().store();
        boolean hasMajority = store.hasMajority();
        Connectivity connectivity = hasMajority ? probe(image) : Connectivity.COMPLETE;
        QuorumRisk risk = hasMajority
                ? QuorumRisk.ofStop(
                        store.localNode(), resources.scope().voters().get(), image, connectivity)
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
                named(risk.queues()),
                "lasting",
                risk.isLasting(),
                NETWORK_PROBLEMS,
                connectivity.problems()));
    }

    private static List<Map<String, String>> named(List<QueueCondition> queues) {
        return queues.stream().map(each -> named(each.definition())).toList();
    }

    /** Release 0.3.0 called the virtual host {@code vhost}. */
    private static Map<String, String> named(QueueDefinition queue) {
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
                queue.isQuorum() ? "rabbit_quorum_queue" : "classic");
    }
}
