package io.leveret.node.control.migration;

import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueKind;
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
 * Finds what is left at the other cluster. Its HTTP API only names the queues and connections, because its statistics
 * are late or off. Each queue is asked for its length by AMQP. One thread, which it blocks.
 */
final class RemoteBacklogScanner {
    private static final String CONNECTIONS = "/api/connections?columns=user,vhost,peer_host,peer_port,protocol,"
            + "name,client_properties.connection_name,client_properties.product";
    private static final String QUEUES =
            "/api/queues?columns=vhost,name,type,state,exclusive,auto_delete,messages_unacknowledged,messages_details.rate";
    private static final String EXCHANGES = "/api/exchanges?columns=vhost,name,type,messages_delayed";
    private static final String VHOST = "vhost";
    private static final String NAME = "name";

    private final Migration migration;
    private final SourceClusterApi other;
    private final RemoteConnections connections;
    private final boolean isProof;

    /** @param isProof the bridges are closed, so every consumer is a client, and no length may be a guess */
    RemoteBacklogScanner(Migration migration, SourceClusterApi other, RemoteConnections connections, boolean isProof) {
        this.migration = migration;
        this.other = other;
        this.connections = connections;
        this.isProof = isProof;
    }

    /** @param own the connections of this cluster's bridges now */
    MigrationBacklog find(Supplier<List<Endpoint>> own) throws MigrationException {
        // First, so that a client that leaves meanwhile has its last messages counted.
        List<Endpoint> before = own.get();
        JsonNode listed = other.get(CONNECTIONS);
        List<RemainingClient> clients = clients(listed, before, own.get());
        List<QueueBacklog> queues = delayed();
        Map<String, List<JsonNode>> byVhost = other.get(QUEUES).values().stream()
                .filter(each -> !each.path("exclusive").asBoolean(false))
                .filter(each -> !text(each, NAME).equals(MigrationPlanner.TEST_QUEUE))
                .collect(Collectors.groupingBy(each -> text(each, VHOST), TreeMap::new, Collectors.toList()));
        byVhost.forEach((vhost, ofVhost) -> queues.addAll(ask(vhost, ofVhost, !clients.isEmpty())));
        return new MigrationBacklog(queues, clients);
    }

    private static String text(JsonNode object, String member) {
        return object.path(member).asString("");
    }

    private List<QueueBacklog> ask(String vhost, List<JsonNode> queues, boolean hasClients) {

        try (RemoteQueueInspector asked = RemoteQueueInspector.open(
                connections,
                MigrationPlanner.addresses(migration, new VhostName(vhost)),
                MigrationLink.CONNECTION_NAME)) {
            Map<String, QueueLength> lengths = asked.lengths(queues.stream()
                    .filter(each -> !isDown(each))
                    .map(each -> text(each, NAME))
                    .toList());
            List<QueueBacklog> left = new ArrayList<>();
            for (JsonNode each : queues) {
                QueueLength length = lengths.getOrDefault(text(each, NAME), QueueLength.unknown("its node is down"));
                left.add(isProof ? proven(asked, each, length, hasClients) : left(each, length));
            }
            return left;
        } catch (BridgeException | IllegalArgumentException e) {
            return queues.stream()
                    .map(each -> QueueBacklog.unknown(vhost, text(each, NAME), e.getMessage()))
                    .toList();
        }
    }

    /** RabbitMQ would take a minute to refuse the question for each such queue. */
    private static boolean isDown(JsonNode queue) {
        return text(queue, "state").equals("down");
    }

    private static QueueBacklog left(JsonNode queue, QueueLength length) {
        double rate = queue.path("messages_details").path("rate").asDouble(0);
        return new QueueBacklog(text(queue, VHOST), text(queue, NAME), length.ready(), rate, length.fault());
    }

    /** AMQP does not tell of unacknowledged messages. The bridge of an auto-delete queue keeps its consumer. */
    private static QueueBacklog proven(
            RemoteQueueInspector asked, JsonNode queue, QueueLength length, boolean hasClients) {
        if (!Objects.equals(length.ready(), 0L)) {
            return left(queue, length);
        } else if (length.consumers() > (queue.path("auto_delete").asBoolean(false) ? 1 : 0)
                || (hasClients && queue.path("messages_unacknowledged").asLong(0) > 0)) {
            return left(queue, QueueLength.unknown("a client may hold unacknowledged messages"));
        }
        return left(queue, text(queue, "type").equals("quorum") ? asked.confirmEmpty(text(queue, NAME)) : length);
    }

    /** Delayed messages are in no queue yet. */
    private List<QueueBacklog> delayed() throws MigrationException {
        List<QueueBacklog> left = new ArrayList<>();
        for (JsonNode each : other.get(EXCHANGES)) {
            if (text(each, "type").equals("x-delayed-message")) {
                String name = QueueKind.DELAY_PREFIX + text(each, NAME);
                JsonNode count = each.path("messages_delayed");
                left.add(
                        count.isNumber()
                                ? new QueueBacklog(text(each, VHOST), name, count.asLong(), 0, null)
                                : QueueBacklog.unknown(
                                        text(each, VHOST), name, "the exchange does not report messages_delayed"));
            }
        }
        return left;
    }

    /**
     * The listed connections without those of the bridges. Without statistics RabbitMQ lists no connection names, so the
     * port tells them. Behind NAT or a load balancer no port matches, and their number must do.
     *
     * @param before the bridges' connections before the list was made, like those after it
     */
    static List<RemainingClient> clients(JsonNode listed, List<Endpoint> before, List<Endpoint> after) {
        List<JsonNode> others = new ArrayList<>(listed.values());
        Set<Endpoint> own = new HashSet<>(before);
        own.addAll(after);
        boolean isKnownByPort = false;
        for (Endpoint each : own) {
            isKnownByPort |=
                    removeOne(others, each, connection -> peer(connection).endsWith(":" + each.port()));
        }
        if (!isKnownByPort) {
            before.stream()
                    .filter(after::contains)
                    .forEach(each -> removeOne(others, each, connection -> mayBeOwn(connection, each)));
        }
        return others.stream().map(RemoteBacklogScanner::client).toList();
    }

    private static boolean removeOne(List<JsonNode> connections, Endpoint own, Predicate<JsonNode> isSame) {
        return connections.stream()
                .filter(each -> text(each, VHOST).equals(own.vhost()) && isSame.test(each))
                .findFirst()
                .map(connections::remove)
                .orElse(false);
    }

    private static boolean mayBeOwn(JsonNode connection, Endpoint own) {
        JsonNode properties = connection.path("client_properties");
        return properties.isEmpty()
                ? text(connection, "user").equals(own.user())
                : text(properties, "connection_name").startsWith(MigrationLink.CONNECTION_NAME);
    }

    /** The name of a connection is {@code client:port -> broker:port}. */
    private static String peer(JsonNode connection) {
        return connection.path("peer_port").isNumber()
                ? text(connection, "peer_host") + ":" + text(connection, "peer_port")
                : text(connection, NAME).replaceFirst(" -> .*", "");
    }

    private static RemainingClient client(JsonNode connection) {
        JsonNode properties = connection.path("client_properties");
        String name = text(properties, "connection_name");
        return new RemainingClient(
                name.isEmpty() ? text(properties, "product") : name,
                peer(connection),
                text(connection, "user"),
                text(connection, VHOST),
                text(connection, "protocol"));
    }
}
