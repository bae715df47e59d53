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
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Assesses whether a queue would survive node failures. The rating comes from a broker node, and is downgraded here for
 * conditions that the cluster metadata does not record: alarms, and paused or unresponsive nodes.
 *
 * @param replicas the replicas, leader first
 * @param names the queues covered: the queue itself, or all queues of the group that it represents
 */
public record QueueSafety(QueueView queue, List<ReplicaView> replicas, ClusterState cluster, List<String> names) {

    /** The state of a replica whose node is running but not serving clients. */
    static final String NODE_PAUSED = "node paused";

    /** Conditions in which the effect of losing a node cannot be predicted, as the majority might not survive. */
    private static final Set<SafetyReason> NO_FORECAST_REASONS = Set.of(
            SafetyReason.NO_SPARE_NODE,
            SafetyReason.LINK_BROKEN,
            SafetyReason.LEADER_UNREACHABLE,
            SafetyReason.NODE_SILENT);

    /** Assesses a queue, given the current state of the nodes. */
    public static QueueSafety of(QueueView queue, ClusterState cluster) {
        return of(new QueueGroup(queue, List.of(queue.name())), cluster);
    }

    /** Assesses a group of queues that have the same replica placement and state. */
    public static QueueSafety of(QueueGroup group, ClusterState cluster) {
        QueueView queue = group.example();
        List<ReplicaView> reported = reportedReplicas(queue);
        return new QueueSafety(
                queue,
                cluster.isHealthy()
                        ? reported
                        : reported.stream()
                                .map(replica -> withObservedState(replica, cluster))
                                .toList(),
                cluster,
                group.names());
    }

    private static List<ReplicaView> reportedReplicas(QueueView queue) {
        ReplicationView replication = queue.replication();
        return replication == null ? List.of() : replication.replicas();
    }

    /** Returns the number of queues that this assessment covers. */
    public int count() {
        return names.size();
    }

    private static ReplicaView withObservedState(ReplicaView replica, ClusterState cluster) {
        String node = replica.node();
        if (cluster.down().contains(node)) {
            Instant noticedAt = cluster.downSince(node);
            Long since = noticedAt == null ? null : noticedAt.toEpochMilli();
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

    /** Returns the most severe finding about the queue, which an operator should address first. */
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

    /** Returns {@link #reason}, plus {@code MESSAGES_AWAY} if an absent node may have messages the leader lacks. */
    public Set<SafetyReason> reasons() {
        return messagesOn().isEmpty() ? EnumSet.of(reason()) : EnumSet.of(reason(), SafetyReason.MESSAGES_AWAY);
    }

    /**
     * Whether {@link #effectOfLosing} is reliable: the broker made a prediction, and agrees with this process on which
     * nodes are running. Either side may detect a failure a few seconds before the other.
     */
    public boolean hasForecast() {
        return reportedSafety() != null
                && !hasUnresponsiveReplica()
                && cluster.brokenLinks().isEmpty()
                && !NO_FORECAST_REASONS.contains(reason())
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

    /** Returns the absent nodes that may have messages which the leader lacks. */
    public List<String> messagesOn() {
        ReplicationView replication = queue.replication();
        return replication == null ? List.of() : Objects.requireNonNullElse(replication.messagesOn(), List.of());
    }

    /** Returns the approximate number of messages that exist only on absent nodes, or null if unknown. */
    public @Nullable Long missingMessages() {
        ReplicaView leader = leader();
        return leader == null ? null : leader.behind();
    }

    /** Returns the predicted effect on the queue if the node fails, or {@code NONE} if there is no prediction. */
    public Effect effectOfLosing(String node) {
        SafetyView reported = reportedSafety();
        return reported == null ? Effect.NONE : reported.effectOfLosing(node);
    }

    /** Whether a mirror will lack the queue's older messages until an operator synchronises it manually. */
    public boolean needsSync() {
        SafetyView reported = reportedSafety();
        return reported != null && reported.needsSync();
    }

    /** Whether the node is the queue's leader and is running. */
    public boolean isLedBy(String node) {
        ReplicaView leader = leader();
        return leader != null && leader.isRunning() && leader.node().equals(node);
    }

    /** Returns the largest lag among the running mirrors, since any may be promoted. Null if any lag is unknown. */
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

    /** Returns the number of in-sync replicas. A publisher confirm waits for all of them. */
    public long inSync() {
        return replicas.stream().filter(ReplicaView::isInSync).count();
    }
}
