package io.leveret.node.control.migration;

import io.leveret.model.QueueName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.MigrationView;
import io.leveret.model.view.MigrationView.MovingQueue;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.BridgeProgress.Snapshot;
import io.leveret.node.bridge.BridgeProgress.State;
import io.leveret.node.bridge.RemoteConnections.Endpoint;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.MigrationLink;
import io.leveret.node.bridge.migration.MigrationPlanner;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.migration.MigrationBacklog.QueueBacklog;
import io.leveret.node.control.resource.ResourceContext;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports a migration's progress, from the status of its bridges on all nodes and the messages left to move. */
final class MigrationStatus {
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final ResourceContext resources;
    private final Supplier<BridgeManager> bridges;

    MigrationStatus(ResourceContext resources, Supplier<BridgeManager> bridges) {
        this.resources = resources;
        this.bridges = bridges;
    }

    void addTo(Routes routes) {
        routes.add(PeerOperations.MIGRATION_LINKS, request -> HandlerResponse.ok(localLinks()))
                .add(PeerOperations.MIGRATION_CONNECTIONS, request -> HandlerResponse.ok(endpoints()))
                .add(PeerOperations.MIGRATION_ERRORS, request -> HandlerResponse.ok(syncErrors()));
    }

    /** Returns the status of this node's migration bridges. Unacknowledged messages count as not yet moved. */
    List<MovingQueue> localLinks() {
        List<MovingQueue> rows = new ArrayList<>();
        for (BridgeManager.RunningBridge bridge : bridges.get().localBridges()) {
            if (bridge.plan() instanceof MigrationLink link) {
                Snapshot progress = bridge.progress();
                rows.add(new MovingQueue(
                        link.name().vhost().value(),
                        link.name().value(),
                        (long) bridge.unackedCount(),
                        null,
                        null,
                        progress.transferred(),
                        state(progress),
                        progress.reason()));
            }
        }
        return rows;
    }

    private static String state(Snapshot progress) {
        if (progress.isDown()) {
            return "error";
        } else if (progress.isBlocked()) {
            return "blocked";
        } else if (progress.isIdle()) {
            return "waiting";
        }
        return progress.state() == State.RUNNING ? "moving" : "starting";
    }

    private List<Endpoint> endpoints() {
        return bridges.get().connections().endpoints(MigrationLink.CONNECTION_NAME);
    }

    private List<String> syncErrors() {
        return bridges.get().migrationSync().errors();
    }

    /** Collects the status from all nodes and the remote cluster. {@code isFinalCheck} requests exact counts. */
    MigrationView view(Migration migration, boolean isFinalCheck) {
        String displayAddress = "";
        String error = null;
        MigrationBacklog backlog = new MigrationBacklog(List.of(), List.of());
        try {
            SourceClusterApi api = new SourceClusterApi(migration.source());
            displayAddress = api.baseUrl();
            backlog = migration.isReverse()
                    ? LocalBacklogScanner.scan(resources.cluster())
                    : new RemoteBacklogScanner(migration, api, bridges.get().connections(), isFinalCheck)
                            .scan(() -> resources
                                    .cluster()
                                    .collectAll(
                                            endpoints(), PeerOperations.MIGRATION_CONNECTIONS.path(), Endpoint.class));
        } catch (MigrationException e) {
            error = e.getMessage();
        }
        return new MigrationView(
                displayAddress,
                migration.isReverse() ? MigrationView.BACK : MigrationView.HERE,
                migration.draining(),
                TIMESTAMP_FORMAT.format(Instant.ofEpochMilli(migration.startedAtMillis())),
                error,
                rows(migration, backlog.queues(), error),
                backlog.clients(),
                resources.cluster().collectAll(syncErrors(), PeerOperations.MIGRATION_ERRORS));
    }

    /** Returns one status row per queue that is being transferred or exists in the cluster being migrated from. */
    private List<MovingQueue> rows(Migration migration, List<QueueBacklog> backlogs, @Nullable String error) {
        ClusterImage image = resources.cluster().image();
        Map<List<String>, MovingQueue> links = new HashMap<>();
        resources
                .cluster()
                .collectAll(localLinks(), PeerOperations.MIGRATION_LINKS.path(), MovingQueue.class)
                .forEach(queue -> links.put(List.of(queue.vhost(), queue.name()), queue));
        for (Plans.Failure failure :
                Plans.of(image, List.of(new MigrationPlanner())).failures()) {
            Plans.Subject queue = failure.subject();
            links.put(
                    List.of(queue.vhost(), queue.name()),
                    idleRow(queue.vhost(), queue.name(), "error", failure.reason()));
        }
        List<MovingQueue> rows = new ArrayList<>();
        for (QueueBacklog backlog : backlogs) {
            MovingQueue link = links.remove(List.of(backlog.vhost(), backlog.name()));
            // Add the bridge's unacked messages, except on rollback, where the local counts already include them.
            long unacked = link == null || migration.isReverse() ? 0 : Objects.requireNonNullElse(link.left(), 0L);
            rows.add(withBacklog(link == null ? rowWithoutLink(migration, image, backlog) : link, backlog, unacked));
        }
        links.values().forEach(queue -> rows.add(withBacklog(queue, absentQueueBacklog(queue, error), 0)));
        rows.sort(Comparator.comparing(MovingQueue::vhost).thenComparing(MovingQueue::name));
        return rows;
    }

    private static QueueBacklog absentQueueBacklog(MovingQueue link, @Nullable String error) {
        return new QueueBacklog(link.vhost(), link.name(), error == null ? Long.valueOf(0) : null, 0, null);
    }

    private static MovingQueue rowWithoutLink(Migration migration, ClusterImage image, QueueBacklog queue) {
        if (QueueKind.of(queue.name()) == QueueKind.DELAY) {
            return idleRow(queue.vhost(), queue.name(), "waiting", "delayed messages move when they are due");
        } else if (MqttQueueNames.isDelayedWill(queue.name())) {
            return idleRow(queue.vhost(), queue.name(), "waiting", "RabbitMQ publishes a delayed will when it is due");
        } else if (migration.isReverse() && MqttQueueNames.isShared(queue.name())) {
            return idleRow(
                    queue.vhost(),
                    queue.name(),
                    "waiting",
                    "RabbitMQ has no shared subscriptions: consume the messages here, or delete the queue");
        }
        return image.definitions().queue(QueueName.of(queue.vhost(), queue.name())) == null
                ? idleRow(queue.vhost(), queue.name(), "error", "the queue is not in this cluster yet, or cannot move")
                : idleRow(queue.vhost(), queue.name(), "starting", "no reachable node runs its bridge yet");
    }

    private static MovingQueue idleRow(String vhost, String name, String state, String reason) {
        return new MovingQueue(vhost, name, null, null, null, 0, state, reason);
    }

    private static MovingQueue withBacklog(MovingQueue link, QueueBacklog backlog, long unacked) {
        Long messages = backlog.messages() == null ? null : Long.valueOf(backlog.messages() + unacked);
        Long perSecond = null;
        Long secondsLeft = null;
        if (messages != null && backlog.perSecond() < 0) {
            perSecond = Math.round(-backlog.perSecond());
            secondsLeft = (long) Math.ceil(messages / -backlog.perSecond());
        }
        String reason = backlog.unknownReason() == null ? link.reason() : backlog.unknownReason();
        return new MovingQueue(
                link.vhost(), link.name(), messages, perSecond, secondsLeft, link.moved(), link.state(), reason);
    }
}
