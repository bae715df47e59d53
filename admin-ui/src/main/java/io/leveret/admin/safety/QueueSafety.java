package io.leveret.admin.safety;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.ReplicationView;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SafetyView;
import io.leveret.model.view.Verdict;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A queue's safety as the pages show it. The verdict and the forecasts are those of the node that responded. The admin only
 * makes them worse by what it observes and the metadata does not record: alarms, and nodes that are paused or do not respond.
 *
 * @param replicas the leader first
 * @param names the queues for which all this holds: the queue itself, or the group whose example it is
 */
public record QueueSafety(QueueView queue, List<ReplicaView> replicas, ClusterState cluster, List<String> names) {

    /** The state of a copy whose node runs and serves nobody. */
    static final String NODE_PAUSED = "node paused";

    /** The forecasts assume that a majority is left, which is doubtful with these reasons. */
    private static final Set<SafetyReason> REASONS_WITHOUT_FORECAST = Set.of(
            SafetyReason.NO_SPARE_NODE,
            SafetyReason.LINK_BROKEN,
            SafetyReason.LEADER_UNREACHABLE,
            SafetyReason.NODE_SILENT);

    /** Judges a queue in the present state of the nodes. */
    public static QueueSafety of(QueueView queue, ClusterState cluster) {
        return of(new QueueGroup(queue, List.of(queue.name())), cluster);
    }

    /** Judges all queues of a group at once. */
    public static QueueSafety of(QueueGroup group, ClusterState cluster) {
        QueueView queue = group.example();
        List<ReplicaView> reportedReplicas = reportedReplicas(queue);
        return new QueueSafety(
                queue,
                cluster.isHealthy()
                        ? reportedReplicas
                        : reportedReplicas.stream()
                                .map(replica -> withObservedState(replica, cluster))
                                .toList(),
                cluster,
                group.names());
    }

    private static List<ReplicaView> reportedReplicas(QueueView queue) {
        ReplicationView replication = queue.replication();
        return replication == null ? List.of() : replication.replicas();
    }

    /** The number of queues for which all this holds. */
    public int count() {
        return names.size();
    }

    private static ReplicaView withObservedState(ReplicaView replica, ClusterState cluster) {
        String node = replica.node();
        if (cluster.down().contains(node)) {
            ClusterState.Absence absence = cluster.absence(node);
            Long since = absence == null || absence.led() == null
                    ? null
                    : absence.noticed().toEpochMilli();
            return new ReplicaView(node, replica.role(), ReplicaView.State.DOWN, false, false, null, null, since, null);
        }
        if (cluster.paused().contains(node) || !cluster.hasMajority()) {
            return new ReplicaView(node, replica.role(), NODE_PAUSED, replica.isInSync(), true, null, null, null, null);
        }
        return replica;
    }

    public Verdict verdict() {
        return reason().verdict();
    }

    /** The first thing that an operator must put right. */
    public SafetyReason reason() {
        if (!cluster.hasMajority()) {
            return SafetyReason.NO_MAJORITY;
        }
        SafetyView reported = reportedSafety();
        SafetyReason reason = reported == null ? SafetyReason.NOT_REPORTED : reported.knownReason();
        SafetyReason observed = observedReason();
        return observed != null && observed.compareTo(reason) < 0 ? observed : reason;
    }

    private @Nullable SafetyReason observedReason() {
        ReplicaView leader = leader();
        if (leader == null || !leader.isRunning()) {
            return SafetyReason.NO_LEADER;
        } else if (leader.state().equals(NODE_PAUSED)) {
            return SafetyReason.LEADER_PAUSED;
        } else if (!cluster.alarmed().isEmpty()) {
            return SafetyReason.ALARM;
        }
        return hasUnresponsiveReplica() ? SafetyReason.MIRROR_SILENT : null;
    }

    /** Its reason, and {@code MESSAGES_AWAY} as well, which nothing worse may hide. */
    public Set<SafetyReason> reasons() {
        return messagesOn().isEmpty() ? EnumSet.of(reason()) : EnumSet.of(reason(), SafetyReason.MESSAGES_AWAY);
    }

    /**
     * Whether the node has made forecasts, and for the same running nodes that the admin sees. Either may learn of a loss some
     * seconds before the other.
     */
    public boolean hasForecast() {
        return reportedSafety() != null
                && !hasUnresponsiveReplica()
                && cluster.brokenLinks().isEmpty()
                && !REASONS_WITHOUT_FORECAST.contains(reason())
                && reportedReplicas(queue).stream()
                        .allMatch(
                                replica -> replica.isRunning() || cluster.down().contains(replica.node()));
    }

    private boolean hasUnresponsiveReplica() {
        return !cluster.isHealthy()
                && reportedReplicas(queue).stream()
                        .filter(ReplicaView::isRunning)
                        .map(ReplicaView::node)
                        .anyMatch(node -> cluster.down().contains(node)
                                || cluster.paused().contains(node));
    }

    private @Nullable SafetyView reportedSafety() {
        ReplicationView replication = queue.replication();
        return replication == null ? null : replication.safety();
    }

    /** The absent nodes that may have messages which the leader lacks. */
    public List<String> messagesOn() {
        ReplicationView replication = queue.replication();
        return replication == null ? List.of() : Objects.requireNonNullElse(replication.messagesOn(), List.of());
    }

    /** About how many messages an incomplete queue lacks; null if that is unknown. */
    public @Nullable Long messagesAbsent() {
        ReplicaView leader = leader();
        return leader == null ? null : leader.behind();
    }

    /** {@code NONE} also if the node has made no forecast. */
    public Effect effectOfLosing(String node) {
        SafetyView reported = reportedSafety();
        return reported == null ? Effect.NONE : reported.effectOfLosing(node);
    }

    /** Whether a mirror stays without the backlog until an operator synchronises it. */
    public boolean needsSync() {
        SafetyView reported = reportedSafety();
        return reported != null && reported.needsSync();
    }

    /** A node that is down leads nothing. */
    public boolean isLedBy(String node) {
        ReplicaView leader = leader();
        return leader != null && leader.isRunning() && leader.node().equals(node);
    }

    /** The most messages that a running mirror lacks, for any may be promoted; null if that is unknown for one. */
    public @Nullable Long messagesAtRisk() {
        List<ReplicaView> running =
                mirrors().stream().filter(ReplicaView::isRunning).toList();
        return running.stream().anyMatch(mirror -> mirror.behind() == null)
                ? null
                : running.stream()
                        .map(ReplicaView::behind)
                        .filter(Objects::nonNull)
                        .max(Long::compare)
                        .orElse(null);
    }

    public @Nullable ReplicaView leader() {
        return replicas.stream()
                .filter(replica -> replica.role().equals(ReplicaView.LEADER))
                .findFirst()
                .orElse(null);
    }

    public List<ReplicaView> mirrors() {
        return replicas.stream()
                .filter(replica -> !replica.role().equals(ReplicaView.LEADER))
                .toList();
    }

    public boolean isSyncing() {
        return replicas.stream().anyMatch(replica -> replica.sync() != null);
    }

    public boolean hasMirrorDown() {
        return mirrors().stream().anyMatch(mirror -> !mirror.isRunning());
    }

    /** The number of copies in sync. A confirm waits for all of them. */
    public long inSync() {
        return replicas.stream().filter(ReplicaView::isInSync).count();
    }
}
