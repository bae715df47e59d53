package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.DelayedRetry;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.ConnectionReference;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.model.view.PauseView;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.ReplicationView;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.definitions.QueuePause;
import io.leveret.node.broker.definitions.SessionMirroringRules;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.QueueSafetyClassifier.LeaderState;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.QueueFault;
import io.leveret.node.metrics.QueueReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the API's queue views. */
public final class QueueViews {
    private final ClusterImage image;
    private final SafetyAnalysis safety;
    private final ClusterView cluster;
    private final List<NodeReport> nodeReports;
    private @Nullable QueueSafetyClassifier classifier;
    private final boolean hasMajority;
    private final Map<QueueName, QueueReport> reports = new HashMap<>();
    private final Map<String, ConnectionReference> owners = new HashMap<>();
    /** The replica failures of each queue, by node. */
    private final Map<QueueName, Map<String, QueueFault>> faults = new HashMap<>();

    /** @param nodeReports the reports of all nodes that responded; empty if they were not queried */
    public QueueViews(ClusterView cluster, ClusterImage image, List<NodeReport> nodeReports) {
        this.image = image;
        this.safety = new SafetyAnalysis(image);
        this.hasMajority = cluster.store().hasMajority();
        this.cluster = cluster;
        this.nodeReports = nodeReports;
        for (NodeReport node : nodeReports) {
            if (node.owners() != null) {
                owners.putAll(node.owners());
            }
            if (node.faults() != null) {
                node.faults().forEach(fault -> addFault(node.node(), fault));
            }
            if (node.queues() != null) {
                node.queues().forEach(report -> reports.put(QueueName.of(report.vhost(), report.name()), report));
            }
        }
    }

    /** Records a queue error. A mirror assignment error is shown on the leader, unless the leader has its own. */
    private void addFault(String node, QueueFault fault) {
        QueueName queue = QueueName.of(fault.vhost(), fault.name());
        Map<String, QueueFault> byNode = faults.computeIfAbsent(queue, key -> new HashMap<>());
        if (fault.isOfPlacement()) {
            byNode.putIfAbsent(Objects.requireNonNullElse(currentOrLastLeader(image.placement(queue)), node), fault);
        } else {
            byNode.put(node, fault);
        }
    }

    @Nullable
    QueueReport report(QueueName queue) {
        return reports.get(queue);
    }

    /** Whether only one consumer at a time receives messages. */
    boolean isSingleActive(QueueName queue) {
        QueueDefinition definition = image.definitions().queue(queue);
        return definition != null && Boolean.TRUE.equals(definition.arguments().get("x-single-active-consumer"));
    }

    /** Builds the view of a queue for a listing, without consumers. */
    public QueueView view(QueueDefinition queue, Map<NodeName, MirrorProgress> progress) {
        return view(queue, progress, null);
    }

    /** Builds the view of a queue. {@code progress} is each mirror's sync state, as reported by the leader. */
    public QueueView view(
            QueueDefinition queue, Map<NodeName, MirrorProgress> progress, @Nullable List<ConsumerView> consumers) {
        QueuePlacement placement = image.placement(queue.name());
        QueueReport report = reports.get(queue.name());
        EffectivePolicy policy = safety.policy(queue);
        QueuePlacement mirrored = placement != null
                        && (policy.mirroring() != null || placement.replicas().size() > 1)
                ? placement
                : null;
        String state = state(placement, progress);
        QueuePause pause = image.definitions().pause(queue.name());
        return new QueueView(
                queue.name().value(),
                queue.name().vhost().value(),
                queue.type().keyword(),
                queue.isDurable(),
                queue.isExclusive(),
                queue.isAutoDelete(),
                queue.arguments(),
                currentOrLastLeader(placement),
                pause != null && (state.equals("running") || state.equals("syncing")) ? "paused" : state,
                mirrored == null ? null : names(mirrored.mirrors(), true),
                mirrored == null ? null : names(mirrorsInSync(mirrored), true),
                mirrored == null ? null : names(mirrored.mirrors(), false),
                policy.policy(),
                policy.operatorPolicy(),
                policy.definition(),
                report == null ? null : report.exclusiveConsumerTag(),
                singleActiveConsumerTag(queue, report),
                report == null ? null : report.headTimestamp(),
                report == null ? null : report.idleSince(),
                owner(image.definitions().owner(queue.name())),
                syncedMessageCount(progress),
                report == null ? null : storage(queue, policy, report),
                report == null ? null : report.figures(),
                report == null || report.stats().counts().isEmpty() ? null : report.stats(),
                consumers,
                placement == null
                        ? null
                        : replication(new QueueCondition(safety.loads(), queue, policy, placement), state, progress),
                pause == null ? null : new PauseView(pause.sinceMillis(), pause.hasEnd() ? pause.untilMillis() : null),
                DelayedRetry.describe(queue.arguments(), policy.definition()),
                policy.inherited().isEmpty() ? null : policy.inherited());
    }

    private static List<NodeName> mirrorsInSync(QueuePlacement placement) {
        return placement.inSync().stream()
                .filter(node -> !placement.isLedBy(node))
                .toList();
    }

    private List<String> names(List<NodeName> nodes, boolean onlyLive) {
        return nodes.stream()
                .filter(node -> !onlyLive || image.isLive(node))
                .map(NodeName::value)
                .toList();
    }

    /** Returns the leader's node. If there is no leader, returns the node of the oldest complete replica. */
    private static @Nullable String currentOrLastLeader(@Nullable QueuePlacement placement) {
        if (placement == null) {
            return null;
        }
        return Optional.ofNullable(placement.leader())
                .or(() -> lastLeader(placement))
                .map(NodeName::value)
                .orElse(null);
    }

    private static Optional<NodeName> lastLeader(QueuePlacement placement) {
        return Stream.of(placement.inSync(), placement.holders(), placement.nodes())
                .flatMap(List::stream)
                .findFirst();
    }

    private String state(@Nullable QueuePlacement placement, Map<NodeName, MirrorProgress> progress) {
        if (placement == null || placement.leader() == null || !image.isLive(placement.leader())) {
            return placement != null && placement.isStopped() ? "stopped" : "down";
        } else if (faults(placement.queue()).values().stream().anyMatch(QueueFault::isDown)) {
            return "down";
        } else if (!hasMajority) {
            return "minority"; // as in RabbitMQ; without a majority, the leader's state is unknown
        }
        return progress.values().stream().anyMatch(mirror -> mirror.sync() != null && !mirror.isPaused())
                ? "syncing"
                : "running";
    }

    /** Returns the replica failures of a queue, by node. */
    Map<String, QueueFault> faults(QueueName queue) {
        return faults.getOrDefault(queue, Map.of());
    }

    private static @Nullable String singleActiveConsumerTag(QueueDefinition queue, @Nullable QueueReport report) {
        boolean isSingleActive = Boolean.TRUE.equals(queue.arguments().get("x-single-active-consumer"));
        return isSingleActive && report != null && !report.consumerTags().isEmpty()
                ? report.consumerTags().get(0)
                : null;
    }

    private @Nullable ConnectionReference owner(@Nullable QueueOwner owner) {
        return owner == null
                ? null
                : owners.getOrDefault(owner.toString(), new ConnectionReference(owner.toString(), "", 0));
    }

    private static @Nullable Long syncedMessageCount(Map<NodeName, MirrorProgress> progress) {
        Long max = null;
        for (MirrorProgress mirror : progress.values()) {
            if (mirror.sync() != null && !mirror.isPaused()) {
                long done = mirror.sync().messagesDone();
                max = max == null ? done : Math.max(max, done);
            }
        }
        return max;
    }

    /** Returns those fields of RabbitMQ's {@code backing_queue_status} that are meaningful in Leveret. */
    private static Map<String, Object> storage(QueueDefinition queue, EffectivePolicy policy, QueueReport report) {
        Object mode = Objects.requireNonNullElse(policy.resolve(queue).string(PolicyKey.QUEUE_MODE), "default");
        MessageStats stats = report.stats();
        Map<String, Object> status = new LinkedHashMap<>();
        status.put("mode", mode);
        status.put("len", Objects.requireNonNullElse(report.figures().ready(), 0L));
        status.put("avg_ingress_rate", stats.perSecond(Counter.PUBLISH));
        status.put("avg_egress_rate", stats.perSecond(Counter.DELIVER_GET));
        status.put("avg_ack_ingress_rate", stats.perSecond(Counter.DELIVER) + stats.perSecond(Counter.GET));
        status.put("avg_ack_egress_rate", stats.perSecond(Counter.ACK));
        return status;
    }

    private ReplicationView replication(QueueCondition queue, String state, Map<NodeName, MirrorProgress> progress) {
        QueuePlacement placement = queue.placement();
        // If the queue has no leader and is waiting for a down node, show that node as the leader.
        NodeName leader = placement.leader() != null
                ? placement.leader()
                : lastLeader(placement).filter(node -> !image.isLive(node)).orElse(null);
        List<ReplicaView> replicas = new ArrayList<>();
        placement.replicas().stream()
                .sorted((a, b) ->
                        Boolean.compare(b.node().equals(leader), a.node().equals(leader)))
                .forEach(replica -> replicas.add(replica(
                        replica,
                        leader,
                        progress.get(replica.node()),
                        faults(placement.queue()).get(replica.node().value()))));
        return new ReplicationView(
                placement.epoch(),
                placement.isOpened(),
                placement.awaitedForMerge().size(),
                names(queue.nodesWithMissingMessages(), false),
                classifier()
                        .classify(
                                queue,
                                state.equals("down")
                                        ? LeaderState.BROKEN
                                        : SyncProgress.leaderState(placement, progress)),
                replicas,
                SessionMirroringRules.appliesTo(image.definitions(), queue.definition(), queue.policy()) ? true : null);
    }

    /** Returns the safety classifier. Created lazily, because it may need to query the other nodes. */
    private QueueSafetyClassifier classifier() {
        if (classifier == null) {
            classifier = new QueueSafetyClassifier(image, connectivity(), cluster.voters(), hasMajority);
        }
        return classifier;
    }

    private Connectivity connectivity() {
        if (!hasMajority) {
            return Connectivity.FULLY_CONNECTED; // irrelevant: without a majority, queues are shown as paused
        }
        ConnectivityReader reader = new ConnectivityReader(cluster, image);
        return nodeReports.isEmpty() ? reader.read() : reader.fromReports(nodeReports);
    }

    private ReplicaView replica(
            Replica replica, @Nullable NodeName leader, @Nullable MirrorProgress progress, @Nullable QueueFault fault) {
        boolean isLeader = replica.node().equals(leader);
        boolean isRunning = image.isLive(replica.node());
        return new ReplicaView(
                replica.node().value(),
                isLeader ? ReplicaView.LEADER : ReplicaView.MIRROR,
                isRunning && fault != null && fault.isBroken()
                        ? ReplicaView.State.BROKEN
                        : state(replica, isLeader, isRunning, progress),
                replica.isInSync(),
                isRunning,
                progress == null ? null : progress.behind(),
                progress == null ? null : progress.sync(),
                null,
                fault != null ? fault.reason() : progress == null ? null : progress.reason());
    }

    private static String state(
            Replica replica, boolean isLeader, boolean isRunning, @Nullable MirrorProgress progress) {
        if (!isRunning) {
            return ReplicaView.State.DOWN;
        }
        if (isLeader) {
            return ReplicaView.State.LEADER;
        }
        if (replica.isInSync()) {
            return ReplicaView.State.IN_SYNC;
        }
        if (progress != null && progress.sync() != null) {
            return progress.isPaused() ? ReplicaView.State.PAUSED : ReplicaView.State.SYNCING;
        }
        return ReplicaView.State.NOT_SYNCHRONISED;
    }
}
