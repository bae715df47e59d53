package io.leveret.node.control.resource.cluster;

import static io.leveret.node.control.resource.cluster.HealthResource.failed;
import static io.leveret.node.control.resource.cluster.HealthResource.ok;
import static io.leveret.node.control.resource.cluster.HealthResource.whileServing;

import io.leveret.model.api.HealthOperations;
import io.leveret.model.view.ListenerView;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ConnectionUsage;
import io.leveret.node.control.spi.ListenerControl;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Health checks of whether this node can accept clients. They read only local state and never block, because the admin
 * serves some of them without a login. For the same reason, those respond with RabbitMQ's fields and no others.
 */
public final class ServiceHealthResource {
    private static final String LIMIT_REACHED = "node connection limit is reached";

    /** Regular expressions for the alternative names that RabbitMQ accepts for each protocol. */
    private static final Map<String, String> PROTOCOL_ALIASES = Map.ofEntries(
            Map.entry("amqp", "amqp0.*"),
            Map.entry("amqp/ssl", "amqps"),
            Map.entry("stomp", "stomp1[-._]?[012]"),
            Map.entry("stomp/ssl", "stomps|stomp/tls"),
            Map.entry("http/web-stomp", "web[-_]?stomp"),
            Map.entry("https/web-stomp", "web[-_]?stomp/(ssl|tls)"),
            Map.entry("mqtt", "mqtt[35][0-9._-]*"),
            Map.entry("mqtt/ssl", "mqtts|mqtt[/+]tls"),
            Map.entry("http/web-mqtt", "web[-_]?mqtt"),
            Map.entry("https/web-mqtt", "web[-_]?mqtt/(ssl|tls)"),
            Map.entry("http", "http1|http1\\.1|http_api|management|management_ui|ui"),
            Map.entry("clustering", "cli|distribution"));

    private final ResourceContext resources;
    private final Supplier<ConnectionUsage> connections;
    private final Supplier<Integer> targetClusterSize;
    private final Supplier<ListenerControl> listeners;

    public ServiceHealthResource(
            ResourceContext resources,
            Supplier<ConnectionUsage> connections,
            Supplier<Integer> targetClusterSize,
            Supplier<ListenerControl> listeners) {
        this.resources = resources;
        this.connections = connections;
        this.targetClusterSize = targetClusterSize;
        this.listeners = listeners;
    }

    public void addTo(Routes routes) {
        routes.add(HealthOperations.PORT, whileServing(resources, this::checkPort))
                .add(HealthOperations.PROTOCOL, whileServing(resources, this::checkProtocols))
                .add(HealthOperations.VHOSTS, whileServing(resources, request -> ok()))
                .add(HealthOperations.METADATA, whileServing(resources, request -> ok()))
                .add(HealthOperations.METADATA_WITH_DATA, whileServing(resources, this::checkData))
                .add(HealthOperations.IN_SERVICE, request -> checkInService())
                .add(HealthOperations.CONNECTION_LIMIT, request -> checkConnectionLimit())
                .add(HealthOperations.READY, request -> checkReady())
                .add(HealthOperations.CLUSTER_SIZE, request -> checkClusterSize());
    }

    private static HandlerResponse failure(String reason) {
        return failed(Map.of("status", "failed", "reason", reason));
    }

    private HandlerResponse checkData(ControlRequest request) {
        return resources.store().image().vhosts().isEmpty() ? failure("The metadata store has no vhost") : ok();
    }

    private HandlerResponse checkInService() {
        resources.requireInService();
        return ok();
    }

    private HandlerResponse checkConnectionLimit() {
        resources.requireInService();
        return isReached(connections.get()) ? failure(LIMIT_REACHED) : ok();
    }

    private static boolean isReached(ConnectionUsage limit) {
        return limit.max() >= 0 && limit.open().getAsInt() >= limit.max();
    }

    private HandlerResponse checkReady() {
        resources.requireInService();
        ConnectionUsage limit = connections.get();
        if (openProtocols().stream().noneMatch(protocol -> protocol.startsWith("amqp"))) {
            return failure("no active listeners for AMQP/AMQPS");
        }
        return isReached(limit)
                ? failed(Map.of(
                        "status",
                        "failed",
                        "reason",
                        LIMIT_REACHED,
                        "connections",
                        limit.open().getAsInt()))
                : ok();
    }

    /** Members that are down count, so that a node can restart while another one is down. */
    private HandlerResponse checkClusterSize() {
        ClusterImage image = resources.requireWritable().cluster();
        int target = targetClusterSize.get();
        if (image.nodes().size() >= target) {
            return ok();
        }
        long online =
                image.nodes().values().stream().filter(ClusterNode::isLive).count();
        String reason = "target cluster size not reached: " + online + " of " + target + " nodes are online";
        return failed(Map.of("status", "failed", "reason", reason, "online", online, "target", target));
    }

    private HandlerResponse checkPort(ControlRequest request) {
        if (!request.pathParam("port").matches("[0-9]{1,5}")) {
            throw ControlApiException.badRequest("Invalid port");
        }
        int port = Integer.parseInt(request.pathParam("port"));
        List<Integer> ports =
                listeners.get().openListeners().stream().map(ListenerView::port).toList();
        return ports.contains(port)
                ? HandlerResponse.ok(Map.of("status", "ok", "port", port))
                : failed(Map.of("status", "failed", "reason", "No active listener", "missing", port, "ports", ports));
    }

    /** Checks one protocol with the response of RabbitMQ 3.13, or a comma-separated list with that of RabbitMQ 4. */
    private HandlerResponse checkProtocols(ControlRequest request) {
        String requested = request.pathParam("protocol");
        boolean isList = requested.contains(",");
        List<String> open = openProtocols();
        List<String> missing = Stream.of(requested.split(",", -1))
                .filter(name -> !open.contains(canonicalProtocol(name)))
                .toList();
        if (missing.isEmpty()) {
            return HandlerResponse.ok(
                    isList
                            ? Map.of("status", "ok", "protocols", open)
                            : Map.of("status", "ok", "protocol", canonicalProtocol(requested)));
        }
        return failed(Map.of(
                "status",
                "failed",
                "reason",
                "No active listener",
                "missing",
                isList ? missing : requested,
                "protocols",
                open));
    }

    private static String canonicalProtocol(String name) {
        String lowerCase = name.strip().toLowerCase(Locale.ROOT);
        return PROTOCOL_ALIASES.entrySet().stream()
                .filter(aliases -> lowerCase.matches(aliases.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(lowerCase);
    }

    private List<String> openProtocols() {
        return listeners.get().openListeners().stream()
                .map(ListenerView::protocol)
                .toList();
    }
}
