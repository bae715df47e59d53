package io.leveret.node.control.migration;

import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.MigrationView.RemainingClient;
import io.leveret.node.bridge.RemoteConnections;
import io.leveret.node.bridge.RemoteConnections.Endpoint;
import io.leveret.node.bridge.RemoteQueueInspector;
import io.leveret.node.bridge.RemoteQueueInspector.QueueLength;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.MigrationLink;
import io.leveret.node.bridge.migration.MigrationPlanner;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.control.migration.MigrationBacklog.QueueBacklog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Finds the messages and clients that remain in the remote cluster. Queue lengths are queried over AMQP, because the
 * HTTP API's statistics may be stale or disabled. Not thread-safe; blocks the calling thread.
 */
final class RemoteBacklogScanner {
    private static final String CONNECTIONS_PATH = "/api/connections?columns=user,vhost,peer_host,peer_port,protocol,"
            + "name,client_properties.connection_name,client_properties.product,client_properties.client_id";
    private static final String QUEUES_PATH =
            "/api/queues?columns=vhost,name,type,state,exclusive,auto_delete,messages_unacknowledged,messages_details.rate";
    private static final String EXCHANGES_PATH = "/api/exchanges?columns=vhost,name,type,messages_delayed";
    private static final String VHOST = "vhost";
    private static final String NAME = "name";

    private final Migration migration;
    private final SourceClusterApi api;
    private final RemoteConnections connections;
    private final boolean isFinalCheck;

    /** @param isFinalCheck true once migration bridges are closed: all consumers are clients, and counts are exact */
    RemoteBacklogScanner(
            Migration migration, SourceClusterApi api, RemoteConnections connections, boolean isFinalCheck) {
        this.migration = migration;
        this.api = api;
        this.connections = connections;
        this.isFinalCheck = isFinalCheck;
    }

    /** @param bridgeEndpoints supplies this cluster's own connections to the remote one, which are not clients */
    MigrationBacklog scan(Supplier<List<Endpoint>> bridgeEndpoints) throws MigrationException {
        // List clients first, so that the last messages of a client that disconnects meanwhile are counted.
        List<Endpoint> before = bridgeEndpoints.get();
        JsonNode listed = api.get(CONNECTIONS_PATH);
        List<RemainingClient> clients = clients(listed, before, bridgeEndpoints.get());
        List<QueueBacklog> queues = delayedBacklogs();
        Map<String, List<JsonNode>> byVhost = api.get(QUEUES_PATH).values().stream()
                .filter(queue -> !queue.path("exclusive").asBoolean(false))
                .filter(queue -> !text(queue, NAME).equals(MigrationPlanner.TEST_QUEUE))
                .collect(Collectors.groupingBy(queue -> text(queue, VHOST), TreeMap::new, Collectors.toList()));
        byVhost.forEach((vhost, vhostQueues) -> queues.addAll(queryBacklogs(vhost, vhostQueues, !clients.isEmpty())));
        return new MigrationBacklog(queues, clients);
    }

    private static String text(JsonNode object, String field) {
        return object.path(field).asString("");
    }

    private List<QueueBacklog> queryBacklogs(String vhost, List<JsonNode> queues, boolean hasClients) {

        try (RemoteQueueInspector inspector = RemoteQueueInspector.open(
                connections,
                MigrationPlanner.addresses(migration, new VhostName(vhost)),
                MigrationLink.CONNECTION_NAME)) {
            Map<String, QueueLength> lengths = inspector.lengths(queues.stream()
                    .filter(queue -> !isDown(queue))
                    .map(queue -> text(queue, NAME))
                    .toList());
            List<QueueBacklog> backlogs = new ArrayList<>();
            for (JsonNode queue : queues) {
                QueueLength length = lengths.getOrDefault(text(queue, NAME), QueueLength.unknown("its node is down"));
                backlogs.add(
                        isFinalCheck
                                ? verifiedBacklog(inspector, queue, length, hasClients)
                                : toBacklog(queue, length));
            }
            return backlogs;
        } catch (BridgeException | IllegalArgumentException e) {
            return queues.stream()
                    .map(queue -> QueueBacklog.unknown(vhost, text(queue, NAME), e.getMessage()))
                    .toList();
        }
    }

    /** Whether the queue's node is down. Such queues are not queried, because RabbitMQ takes a minute to fail each. */
    private static boolean isDown(JsonNode queue) {
        return text(queue, "state").equals("down");
    }

    private static QueueBacklog toBacklog(JsonNode queue, QueueLength length) {
        double rate = queue.path("messages_details").path("rate").asDouble(0);
        return new QueueBacklog(text(queue, VHOST), text(queue, NAME), length.ready(), rate, length.error());
    }

    /**
     * Verifies that a queue with no ready messages is really empty, since AMQP does not report unacknowledged ones. An
     * auto-delete queue may have one consumer, because the migration's own consumer stays attached to it.
     */
    private static QueueBacklog verifiedBacklog(
            RemoteQueueInspector inspector, JsonNode queue, QueueLength length, boolean hasClients) {
        if (!Objects.equals(length.ready(), 0L)) {
            return toBacklog(queue, length);
        } else if (length.consumers() > (queue.path("auto_delete").asBoolean(false) ? 1 : 0)
                || (hasClients && queue.path("messages_unacknowledged").asLong(0) > 0)) {
            return toBacklog(queue, QueueLength.unknown("a client may hold unacknowledged messages"));
        }
        return toBacklog(
                queue,
                QueueType.QUORUM.hasKeyword(text(queue, "type")) ? inspector.confirmEmpty(text(queue, NAME)) : length);
    }

    /** Counts the messages held by delayed message exchanges, which are not in any queue yet. */
    private List<QueueBacklog> delayedBacklogs() throws MigrationException {
        List<QueueBacklog> backlogs = new ArrayList<>();
        for (JsonNode exchange : api.get(EXCHANGES_PATH)) {
            if (text(exchange, "type").equals("x-delayed-message")) {
                String name = QueueKind.DELAY_PREFIX + text(exchange, NAME);
                JsonNode count = exchange.path("messages_delayed");
                backlogs.add(
                        count.isNumber()
                                ? new QueueBacklog(text(exchange, VHOST), name, count.asLong(), 0, null)
                                : QueueBacklog.unknown(
                                        text(exchange, VHOST), name, "the exchange does not report messages_delayed"));
            }
        }
        return backlogs;
    }

    /**
     * Returns the remote cluster's connections, excluding those opened by the migration's bridges. These are identified
     * by port, because RabbitMQ reports no connection names when statistics are disabled. Behind NAT or a load balancer
     * no port matches, so one plausible connection is removed per bridge. {@code before} and {@code after} are the
     * bridges' endpoints just before and after the connections were listed.
     */
    static List<RemainingClient> clients(JsonNode listed, List<Endpoint> before, List<Endpoint> after) {
        List<JsonNode> remaining = new ArrayList<>(listed.values());
        Set<Endpoint> bridgeEndpoints = new HashSet<>(before);
        bridgeEndpoints.addAll(after);
        boolean isMatchedByPort = false;
        for (Endpoint endpoint : bridgeEndpoints) {
            isMatchedByPort |=
                    removeOne(remaining, endpoint, conn -> peerAddress(conn).endsWith(":" + endpoint.port()));
        }
        if (!isMatchedByPort) {
            before.stream()
                    .filter(after::contains)
                    .forEach(endpoint -> removeOne(remaining, endpoint, conn -> mayBelongToBridge(conn, endpoint)));
        }
        return remaining.stream().map(RemoteBacklogScanner::toClient).toList();
    }

    private static boolean removeOne(List<JsonNode> connections, Endpoint endpoint, Predicate<JsonNode> matcher) {
        return connections.stream()
                .filter(connection -> text(connection, VHOST).equals(endpoint.vhost()) && matcher.test(connection))
                .findFirst()
                .map(connections::remove)
                .orElse(false);
    }

    private static boolean mayBelongToBridge(JsonNode connection, Endpoint endpoint) {
        JsonNode properties = connection.path("client_properties");
        return properties.isEmpty()
                ? text(connection, "user").equals(endpoint.user())
                : text(properties, "connection_name").startsWith(MigrationLink.CONNECTION_NAME);
    }

    /** Returns the client's address. If absent, parses it from the connection name, {@code client -> broker}. */
    private static String peerAddress(JsonNode connection) {
        return connection.path("peer_port").isNumber()
                ? text(connection, "peer_host") + ":" + text(connection, "peer_port")
                : text(connection, NAME).replaceFirst(" -> .*", "");
    }

    private static RemainingClient toClient(JsonNode connection) {
        JsonNode properties = connection.path("client_properties");
        String name = text(properties, properties.has("connection_name") ? "connection_name" : "client_id");
        return new RemainingClient(
                name.isEmpty() ? text(properties, "product") : name,
                peerAddress(connection),
                text(connection, "user"),
                text(connection, VHOST),
                text(connection, "protocol"));
    }
}
