package io.leveret.node.control.migration;

import io.leveret.model.NodeName;
import io.leveret.model.view.MigrationView;
import io.leveret.model.view.MigrationView.MovingQueue;
import io.leveret.model.view.MigrationView.RemainingClient;
import io.leveret.node.bridge.BridgeProgress.Snapshot;
import io.leveret.node.bridge.BridgeProgress.State;
import io.leveret.node.bridge.Bridges;
import io.leveret.node.bridge.Plans;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.MigrationLink;
import io.leveret.node.bridge.migration.Migrations;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.Resources;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueReport;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** How far a migration is. */
final class MigrationStatus {
    private static final DateTimeFormatter TIMES =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String CONNECTIONS = "/api/connections?columns=user,vhost,peer_host,peer_port,protocol,"
            + "name,client_properties.connection_name,client_properties.product";
    private static final String QUEUES = "/api/queues?columns=vhost,name,messages,messages_details.rate";

    private final Resources resources;

    MigrationStatus(Resources resources) {
        this.resources = resources;
    }

    /** Messages that are still at the side that gives, and how their number changes. */
    private record Left(@Nullable Long messages, double perSecond) {
        private static final Left UNKNOWN = new Left(null, 0);
    }

    /** The links that this node runs. */
    List<MovingQueue> here() {
        List<MovingQueue> moving = new ArrayList<>();
        for (Bridges.Running each : resources.scope().bridges().here()) {
            if (each.plan() instanceof MigrationLink link) {
                Snapshot now = each.progress();
                moving.add(new MovingQueue(
                        link.name().vhost().value(),
                        link.name().value(),
                        null,
                        null,
                        null,
                        now.moved(),
                        state(now),
                        now.reason()));
            }
        }
        return moving;
    }

    private static String state(Snapshot now) {
        if (now.state() == State.RUNNING) {
            return now.isIdle() ? "waiting" : "moving";
        }
        return now.reason() == null ? "starting" : "error";
    }

    /** Asks all nodes and the other cluster. */
    MigrationView view(Migration migration) {
        List<MovingQueue> links = new ArrayList<>(here());
        List<NodeName> others = resources.cluster().image().nodes().values().stream()
                .filter(ClusterNode::isLive)
                .map(ClusterNode::name)
                .filter(name -> !name.equals(resources.scope().store().localNode()))
                .toList();
        for (JsonNode answer :
                resources.cluster().glances(others, "/node/migration").values()) {
            answer.forEach(each -> links.add(Json.convert(each, MovingQueue.class)));
        }
        for (Plans.Failure each :
                Plans.of(resources.cluster().image(), List.of(new Migrations())).failures()) {
            links.add(new MovingQueue(
                    each.subject().vhost(), each.subject().name(), null, null, null, 0, "error", each.reason()));
        }
        String shown = "";
        String error = null;
        Map<String, Left> left = Map.of();
        List<RemainingClient> clients = List.of();
        try {
            SourceClusterApi other = new SourceClusterApi(migration.source());
            shown = other.shown();
            left = migration.isBack() ? leftHere() : leftThere(other);
            clients = clients(other);
        } catch (MigrationException e) {
            error = e.getMessage();
        }
        Map<String, Left> known = left;
        return new MigrationView(
                shown,
                migration.isBack() ? MigrationView.BACK : MigrationView.HERE,
                migration.draining(),
                TIMES.format(Instant.ofEpochMilli(migration.startedAtMillis())),
                error,
                links.stream()
                        .map(each -> with(each, known.getOrDefault(key(each.vhost(), each.name()), Left.UNKNOWN)))
                        .toList(),
                clients);
    }

    private static String key(String vhost, String name) {
        return vhost + '\0' + name;
    }

    private static MovingQueue with(MovingQueue link, Left left) {
        Long messages = left.messages();
        Long perSecond = null;
        Long secondsLeft = null;
        if (messages != null && left.perSecond() < 0) {
            perSecond = Math.round(-left.perSecond());
            secondsLeft = (long) Math.ceil(messages / -left.perSecond());
        }
        return new MovingQueue(
                link.vhost(), link.name(), messages, perSecond, secondsLeft, link.moved(), link.state(), link.reason());
    }

    private static Map<String, Left> leftThere(SourceClusterApi other) throws MigrationException {
        Map<String, Left> left = new HashMap<>();
        for (JsonNode each : other.get(QUEUES)) {
            left.put(
                    key(each.path("vhost").asString(""), each.path("name").asString("")),
                    new Left(
                            each.path("messages").asLong(0),
                            each.path("messages_details").path("rate").asDouble(0)));
        }
        return left;
    }

    private Map<String, Left> leftHere() {
        Map<String, Left> left = new HashMap<>();
        resources.cluster().reports(Set.of(Part.QUEUES), ClusterView.Selection.ALL).stream()
                .flatMap(report -> Objects.requireNonNullElse(report.queues(), List.<QueueReport>of()).stream())
                .forEach(each -> {
                    var rate = each.figures().messagesRate();
                    left.put(
                            key(each.vhost(), each.name()),
                            new Left(each.figures().messages(), rate == null ? 0 : rate.rate()));
                });
        return left;
    }

    /** The links of a migration are clients of the other cluster, too, but do not count. */
    private static List<RemainingClient> clients(SourceClusterApi other) throws MigrationException {
        List<RemainingClient> clients = new ArrayList<>();
        for (JsonNode each : other.get(CONNECTIONS)) {
            JsonNode properties = each.path("client_properties");
            String name = properties.path("connection_name").asString("");
            if (!name.startsWith(MigrationLink.CONNECTION_NAME)) {
                clients.add(new RemainingClient(
                        name.isEmpty() ? properties.path("product").asString("") : name,
                        each.path("peer_host").asString("") + ":"
                                + each.path("peer_port").asString(""),
                        each.path("user").asString(""),
                        each.path("vhost").asString(""),
                        each.path("protocol").asString("")));
            }
        }
        return clients;
    }
}
