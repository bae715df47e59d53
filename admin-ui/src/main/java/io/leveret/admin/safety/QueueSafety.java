package io.leveret.admin.safety;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.ReplicationView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The consequences for one queue if a node is lost. A mirror in sync becomes the leader. Without one,
 * {@link MirroringPolicy#promotesUnsynchronised} decides between a loss of messages and an unavailable queue.
 *
 * <p>The state of the nodes overrules the metadata, which cannot change without a majority. No verdict needs the
 * statistics of the queue.
 *
 * @param replicas the leader first
 * @param names the queues for which all this holds: the queue itself, or the group whose example it is
 */
public record QueueSafety(QueueView queue, List<ReplicaView> replicas, ClusterState cluster, List<String> names) {

    /** The safety of the queue, whichever node is lost. The worst comes first. */
    public enum Verdict {
        /** The queue has no leader now. */
        DOWN,
        /** The cluster, or the node of the leader, serves nobody now. */
        PAUSED,
        /** The queue delivers, but confirms no publish now. */
        BLOCKED,
        /** The queue works, but older messages may be only on an absent node. */
        INCOMPLETE,
        /** The queue has mirrors, but the loss of a node costs messages or makes it unavailable. */
        AT_RISK,
        /** The queue has no mirror. */
        ONE_COPY,
        /** The queue ends with its client anyway, so it needs no mirror. */
        TEMPORARY,
        /** The queue survives the loss of any one node without losing a message. */
        SAFE;

        /** Whether clients suffer now, and not only after a further loss. */
        public boolean isOutage() {
            return compareTo(INCOMPLETE) <= 0;
        }

        /** Whether an operator has nothing to do. */
        public boolean isFine() {
            return compareTo(TEMPORARY) >= 0;
        }
    }

    /** Why a queue has its verdict. Queues with the same reason need the same step. The worst comes first. */
    public enum Reason {
        NO_LEADER(Verdict.DOWN),
        LEADER_BROKEN(Verdict.DOWN),
        NO_MAJORITY(Verdict.PAUSED),
        LEADER_PAUSED(Verdict.PAUSED),
        TOO_FEW_IN_SYNC(Verdict.BLOCKED),
        ALARM(Verdict.BLOCKED),
        MESSAGES_AWAY(Verdict.INCOMPLETE),
        MIRRORS_AWAY(Verdict.AT_RISK),
        NOT_SYNCHRONISED(Verdict.AT_RISK),
        SYNCING(Verdict.AT_RISK),
        NO_SPARE_NODE(Verdict.AT_RISK),
        NO_SPARE_COPY(Verdict.AT_RISK),
        NO_POLICY(Verdict.ONE_COPY),
        NO_MIRROR(Verdict.ONE_COPY),
        ONE_NODE(Verdict.ONE_COPY),
        TEMPORARY(Verdict.TEMPORARY),
        MIRRORED(Verdict.SAFE);

        private final Verdict verdict;

        Reason(Verdict verdict) {
            this.verdict = verdict;
        }

        public Verdict verdict() {
            return verdict;
        }
    }

    /** The consequence if a given node is lost. */
    public enum Effect {
        NOTHING,
        FAILS_OVER,
        /** The queue goes on with all messages, but has too few copies in sync to confirm a publish. */
        NACKS,
        LOSES_MESSAGES,
        AWAY,
        GONE
    }

    /** The state of a copy whose node runs and serves nobody. */
    static final String NODE_PAUSED = "node paused";

    /** Judges a queue in the present state of the nodes. */
    public static QueueSafety of(QueueView queue, ClusterState cluster) {
        return of(new QueueGroup(queue, List.of(queue.name())), cluster);
    }

    /** Judges all queues of a group at once. */
    public static QueueSafety of(QueueGroup group, ClusterState cluster) {
        QueueView queue = group.example();
        ReplicationView replication = queue.replication();
        List<ReplicaView> recorded = replication == null ? fromNames(queue) : replication.replicas();
        return new QueueSafety(
                queue,
                cluster.isWell()
                        ? recorded
                        : recorded.stream()
                                .map(replica -> asItIs(replica, cluster))
                                .toList(),
                cluster,
                group.names());
    }

    /** The number of queues for which all this holds. */
    public int count() {
        return names.size();
    }

    private static ReplicaView asItIs(ReplicaView replica, ClusterState cluster) {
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
    public Reason reason() {
        ReplicaView leader = leader();
        if (!cluster.hasMajority()) {
            return Reason.NO_MAJORITY;
        }
        if (leader == null || !leader.isRunning() || "stopped".equals(queue.state())) {
            return Reason.NO_LEADER;
        }
        if ("down".equals(queue.state())) {
            return Reason.LEADER_BROKEN;
        }
        if (leader.state().equals(NODE_PAUSED)) {
            return Reason.LEADER_PAUSED;
        }
        if (inSync() < inSyncMin()) {
            return Reason.TOO_FEW_IN_SYNC;
        }
        if (!cluster.alarmed().isEmpty()) {
            return Reason.ALARM;
        }
        if (!messagesOn().isEmpty()) {
            return Reason.MESSAGES_AWAY;
        }
        return replicas.size() < 2 ? reasonOfOneCopy() : reasonOfMirrored();
    }

    /** The absent nodes that may have messages which the leader lacks. */
    public List<String> messagesOn() {
        ReplicationView replication = queue.replication();
        return replication == null ? List.of() : Objects.requireNonNullElse(replication.messagesOn(), List.of());
    }

    private Reason reasonOfOneCopy() {
        if (isTemporary()) {
            return Reason.TEMPORARY;
        }
        if (cluster.brokers() < 2) {
            return Reason.ONE_NODE;
        }
        return mirroring() != null || policy().containsKey(PolicyKeys.HA_MODE) ? Reason.NO_MIRROR : Reason.NO_POLICY;
    }

    private Reason reasonOfMirrored() {
        if (heirs().isEmpty()) {
            return Reason.MIRRORS_AWAY;
        }
        if (!hasHeirInSync()) {
            MirroringPolicy mirroring = mirroring();
            boolean isAutomatic = mirroring != null && mirroring.isSyncAutomatic();
            return isAutomatic || isSyncing() ? Reason.SYNCING : Reason.NOT_SYNCHRONISED;
        }
        if (!cluster.hasSpareNode()) {
            return Reason.NO_SPARE_NODE;
        }
        return inSync() > inSyncMin() ? Reason.MIRRORED : Reason.NO_SPARE_COPY;
    }

    private boolean isTemporary() {
        return replicas.size() < 2
                && TemporaryQueues.includes(
                        queue.isExclusive(), queue.isDurable(), queue.isAutoDelete(), queue.arguments());
    }

    /** The leader nacks publishes while fewer copies are in sync. */
    private long inSyncMin() {
        MirroringPolicy mirroring = mirroring();
        return mirroring == null ? 1 : mirroring.neededInSync(isQuorum(), cluster.brokers());
    }

    private boolean isQuorum() {
        return "quorum".equals(queue.type());
    }

    /** As the node derives it from the same keys. */
    private @Nullable MirroringPolicy mirroring() {
        if (isQuorum()) {
            return MirroringPolicy.ofQuorumQueue(queue.arguments());
        }
        return queue.isExclusive() ? null : MirroringPolicy.of(policy());
    }

    /** The consequence if this node is lost. */
    public Effect effectOfLosing(String node) {
        ReplicaView leader = leader();
        if (leader == null || isTemporary()) {
            return Effect.NOTHING;
        }
        long left = replicas.stream()
                .filter(replica -> replica.isInSync() && !replica.node().equals(node))
                .count();
        if (!leader.node().equals(node)) {
            return left < inSync() && Math.max(1, left) < inSyncMin() ? Effect.NACKS : Effect.NOTHING;
        }
        if (hasHeirInSync()) {
            return left < inSyncMin() ? Effect.NACKS : Effect.FAILS_OVER;
        }
        if (!heirs().isEmpty() && MirroringPolicy.promotesUnsynchronised(mirroring(), false)) {
            return Effect.LOSES_MESSAGES;
        }
        return queue.isDurable() ? Effect.AWAY : Effect.GONE;
    }

    /** Whether a mirror could take over with all messages. */
    boolean hasHeirInSync() {
        return heirs().stream().anyMatch(ReplicaView::isInSync);
    }

    /** Whether this node leads the queue, unless the queue is temporary. */
    boolean isLastinglyLedBy(String node) {
        ReplicaView leader = leader();
        return leader != null && leader.node().equals(node) && !isTemporary();
    }

    /** The number of messages that would be lost with the leader; null when it is unknown. */
    public @Nullable Long messagesAtRisk() {
        Long fewest = null;
        for (ReplicaView heir : heirs()) {
            Long behind = heir.behind();
            if (behind != null && (fewest == null || behind < fewest)) {
                fewest = behind;
            }
        }
        return fewest;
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

    private List<ReplicaView> heirs() {
        return mirrors().stream()
                .filter(mirror -> mirror.isRunning()
                        && !mirror.state().equals(ReplicaView.State.BROKEN)
                        && !mirror.state().equals(NODE_PAUSED))
                .toList();
    }

    private Map<String, Object> policy() {
        Map<String, Object> policy = queue.effectivePolicy();
        return policy == null ? Map.of() : policy;
    }

    /** Builds the copies from the names of the nodes, when the answer has no replicas. */
    private static List<ReplicaView> fromNames(QueueView queue) {
        List<ReplicaView> replicas = new ArrayList<>();
        String leader = queue.leader();
        if (leader != null) {
            replicas.add(new ReplicaView(
                    leader,
                    ReplicaView.LEADER,
                    ReplicaView.State.LEADER,
                    true,
                    !"down".equals(queue.state()),
                    null,
                    null,
                    null,
                    null));
        }
        List<String> synced = queue.syncedMirrors() == null ? List.of() : queue.syncedMirrors();
        for (String mirror : queue.mirrors() == null ? List.<String>of() : queue.mirrors()) {
            boolean isInSync = synced.contains(mirror);
            replicas.add(new ReplicaView(
                    mirror,
                    ReplicaView.MIRROR,
                    isInSync ? ReplicaView.State.IN_SYNC : ReplicaView.State.NOT_SYNCHRONISED,
                    isInSync,
                    true,
                    null,
                    null,
                    null,
                    null));
        }
        return replicas;
    }
}
