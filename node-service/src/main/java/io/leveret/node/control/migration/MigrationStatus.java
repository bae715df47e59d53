package io.leveret.node.control.migration;

import io.leveret.model.QueueName;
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
import org.jspecify.annotations.Nullable;

/** How far a migration is: the bridges of all nodes, beside what is left to move. */
final class MigrationStatus {
    private static final DateTimeFormatter TIMES =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final ResourceContext resources;

    MigrationStatus(ResourceContext resources) {
        this.resources = resources;
    }

    void addTo(Routes routes) {
        routes.add("GET", "node/migration", request -> HandlerResponse.of(links()))
                .add("GET", "node/migration/connections", request -> HandlerResponse.of(endpoints()))
                .add("GET", "node/migration/faults", request -> HandlerResponse.of(faults()));
    }

    private BridgeManager bridges() {
        return resources.scope().bridges();
    }

    /** The bridges that this node runs. What they hold unacknowledged counts as left. */
    List<MovingQueue> links() {
        List<MovingQueue> moving = new ArrayList<>();
        for (BridgeManager.RunningBridge each : bridges().here()) {
            if (each.plan() instanceof MigrationLink link) {
                Snapshot now = each.progress();
                moving.add(new MovingQueue(
                        link.name().vhost().value(),
                        link.name().value(),
                        (long) each.held(),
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
        if (now.isDown()) {
            return "error";
        } else if (now.isBlocked()) {
            return "blocked";
        } else if (now.isIdle()) {
            return "waiting";
        }
        return now.state() == State.RUNNING ? "moving" : "starting";
    }

    private List<Endpoint> endpoints() {
        return bridges().connections().endpoints(MigrationLink.CONNECTION_NAME);
    }

    private List<String> faults() {
        return bridges().migrationRounds().faults();
    }

    /**
     * Asks all nodes and the other cluster.
     *
     * @param isProof see {@link RemoteBacklogScanner}
     */
    MigrationView view(Migration migration, boolean isProof) {
        String shown = "";
        String error = null;
        MigrationBacklog remainder = new MigrationBacklog(List.of(), List.of());
        try {
            SourceClusterApi other = new SourceClusterApi(migration.source());
            shown = other.shown();
            remainder = migration.isBack()
                    ? LocalBacklogScanner.find(resources.cluster())
                    : new RemoteBacklogScanner(migration, other, bridges().connections(), isProof)
                            .find(() -> resources
                                    .cluster()
                                    .ofAllNodes(endpoints(), "/node/migration/connections", Endpoint.class));
        } catch (MigrationException e) {
            error = e.getMessage();
        }
        return new MigrationView(
                shown,
                migration.isBack() ? MigrationView.BACK : MigrationView.HERE,
                migration.draining(),
                TIMES.format(Instant.ofEpochMilli(migration.startedAtMillis())),
                error,
                rows(migration, remainder.queues(), error),
                remainder.clients(),
                resources.cluster().ofAllNodes(faults(), "/node/migration/faults", String.class));
    }

    /** One row for each queue that has a bridge, or is at the side that gives. */
    private List<MovingQueue> rows(Migration migration, List<QueueBacklog> left, @Nullable String error) {
        ClusterImage image = resources.cluster().image();
        Map<List<String>, MovingQueue> links = new HashMap<>();
        resources
                .cluster()
                .ofAllNodes(links(), "/node/migration", MovingQueue.class)
                .forEach(each -> links.put(List.of(each.vhost(), each.name()), each));
        for (Plans.Failure each :
                Plans.of(image, List.of(new MigrationPlanner())).failures()) {
            Plans.Subject queue = each.subject();
            links.put(List.of(queue.vhost(), queue.name()), idle(queue.vhost(), queue.name(), "error", each.reason()));
        }
        List<MovingQueue> rows = new ArrayList<>();
        for (QueueBacklog each : left) {
            MovingQueue link = links.remove(List.of(each.vhost(), each.name()));
            // This cluster's own counts include unacknowledged messages.
            long held = link == null || migration.isBack() ? 0 : Objects.requireNonNullElse(link.left(), 0L);
            rows.add(with(link == null ? withoutLink(image, each) : link, each, held));
        }
        links.values().forEach(each -> rows.add(with(each, absent(each, error), 0)));
        rows.sort(Comparator.comparing(MovingQueue::vhost).thenComparing(MovingQueue::name));
        return rows;
    }

    private static QueueBacklog absent(MovingQueue link, @Nullable String error) {
        return new QueueBacklog(link.vhost(), link.name(), error == null ? Long.valueOf(0) : null, 0, null);
    }

    private static MovingQueue withoutLink(ClusterImage image, QueueBacklog queue) {
        if (QueueKind.of(queue.name()) == QueueKind.DELAY) {
            return idle(queue.vhost(), queue.name(), "waiting", "delayed messages move when they are due");
        }
        return image.definitions().queue(QueueName.of(queue.vhost(), queue.name())) == null
                ? idle(queue.vhost(), queue.name(), "error", "the queue is not in this cluster yet, or cannot move")
                : idle(queue.vhost(), queue.name(), "starting", "no reachable node runs its bridge yet");
    }

    private static MovingQueue idle(String vhost, String name, String state, String reason) {
        return new MovingQueue(vhost, name, null, null, null, 0, state, reason);
    }

    private static MovingQueue with(MovingQueue link, QueueBacklog left, long held) {
        Long messages = left.messages() == null ? null : Long.valueOf(left.messages() + held);
        Long perSecond = null;
        Long secondsLeft = null;
        if (messages != null && left.perSecond() < 0) {
            perSecond = Math.round(-left.perSecond());
            secondsLeft = (long) Math.ceil(messages / -left.perSecond());
        }
        String reason = left.doubt() == null ? link.reason() : left.doubt();
        return new MovingQueue(
                link.vhost(), link.name(), messages, perSecond, secondsLeft, link.moved(), link.state(), reason);
    }
}
