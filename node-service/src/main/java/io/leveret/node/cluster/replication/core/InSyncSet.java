package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Which replicas a commit waits for: those that metadata records as in sync, those whose join was proposed, and the
 * leader itself. See docs/internals/replication.md, "Publish and confirm". Owned by one {@link LeaderCore}.
 */
final class InSyncSet {
    /** Lateness is measured in steps: so many within the mirror deadline. */
    private static final int SAMPLES_PER_DEADLINE = 8;

    private final int localNode;
    private final ProtocolRules rules;
    private final Map<Integer, MirrorSession> sessions = new HashMap<>();
    /** The joins whose outcome is unknown, by node. */
    private final Map<Integer, PendingJoin> pendingJoins = new HashMap<>();
    /** For each needed node without a session: since when. */
    private final Map<Integer, Long> absentSince = new HashMap<>();
    /**
     * For each needed node that has not caught up since a session began: since when. A new session does not reset it.
     */
    private final Map<Integer, Long> behindSince = new HashMap<>();
    /**
     * The last event of the log at earlier times. An unanswered event before a sample is at least as old as the sample.
     */
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    /** Used only without {@link ProtocolRule#SHRINK_COUNTS_WHEN_APPLIED}: nodes whose shrink was proposed. */
    private final Set<Integer> assumedRemoved = new HashSet<>();

    private ReplicaSet placement;
    private List<MirrorSession> streamingSessions = List.of();

    private record PendingJoin(MirrorSession session, long version) {}

    private record Sample(long time, MessageId end) {}

    InSyncSet(int localNode, ReplicaSet placement, ProtocolRules rules) {
        this.localNode = localNode;
        this.placement = placement;
        this.rules = rules;
    }

    ReplicaSet placement() {
        return placement;
    }

    /**
     * Takes newer metadata. It ends the sessions of earlier boots and generations, and settles the outcome of older
     * joins.
     */
    void updatePlacement(ReplicaSet newPlacement) {
        placement = newPlacement;
        pendingJoins.values().removeIf(join -> join.version() < newPlacement.version());
        sessions.values().removeIf(session -> !matchesPlacement(session));
        refreshStreamingSessions();
    }

    private boolean matchesPlacement(MirrorSession session) {
        ReplicaSet.Replica replica = placement.replica(session.node());
        return replica != null
                && (!rules.isEnabled(ProtocolRule.SESSION_NEEDS_BOOT_AND_GENERATION)
                        || (replica.boot() == session.id.boot() && replica.generation() == session.id.generation()));
    }

    @Nullable
    MirrorSession session(int node) {
        return sessions.get(node);
    }

    Collection<MirrorSession> sessions() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    /** The sessions that get events. The list never changes: a change makes a new one. */
    List<MirrorSession> streamingSessions() {
        return streamingSessions;
    }

    void open(MirrorSession session) {
        sessions.put(session.node(), session);
        absentSince.remove(session.node());
        refreshStreamingSessions();
    }

    void close(int node) {
        if (sessions.remove(node) != null) {
            refreshStreamingSessions();
        }
    }

    void refreshStreamingSessions() {
        streamingSessions =
                sessions.values().stream().filter(MirrorSession::isStreaming).toList();
    }

    /** Whether a commit waits for the node. */
    boolean isNeeded(int node) {
        return node == localNode
                || (placement.isInSync(node) && !assumedRemoved.contains(node))
                || (pendingJoins.containsKey(node) && rules.isEnabled(ProtocolRule.PENDING_JOIN_IS_NEEDED));
    }

    boolean isPendingJoin(int node) {
        return pendingJoins.containsKey(node);
    }

    /** Whether a Hello of the node is to be adopted. */
    boolean shouldAdopt(int node) {
        return placement.isInSync(node)
                || (isPendingJoin(node) && rules.isEnabled(ProtocolRule.PENDING_JOIN_IS_ADOPTED));
    }

    void onJoinProposed(MirrorSession session) {
        pendingJoins.put(session.node(), new PendingJoin(session, placement.version()));
    }

    /** Shows the joins whose outcome is unknown. To propose them again does no harm. */
    void forEachPendingJoin(BiConsumer<MirrorSession, Long> visitor) {
        pendingJoins.values().forEach(join -> visitor.accept(join.session(), join.version()));
    }

    /** The last event that all needed replicas have received. @param leaderPosition the leader's */
    MessageId minReceived(MessageId leaderPosition) {
        return minPosition(leaderPosition, false);
    }

    /** The last event that all needed replicas have on disk. @param leaderPosition the leader's */
    MessageId minDurable(MessageId leaderPosition) {
        return minPosition(leaderPosition, true);
    }

    private MessageId minPosition(MessageId leaderPosition, boolean isOnDisk) {
        MessageId min = leaderPosition;
        int behindCount = 0;
        List<ReplicaSet.Replica> replicas = placement.replicas();
        for (int i = 0; i < replicas.size(); i++) {
            int node = replicas.get(i).node();
            if (node == localNode || !isNeeded(node)) {
                continue;
            }
            MirrorSession session = sessions.get(node);
            MessageId mirrorPosition = session == null || !session.isStreaming()
                    ? MessageId.ZERO
                    : isOnDisk ? session.durable : session.received;
            if (mirrorPosition.compareTo(min) < 0) {
                behindCount++;
                if (rules.isEnabled(ProtocolRule.COMMIT_NEEDS_ALL) || 2 * behindCount >= replicas.size()) {
                    min = mirrorPosition;
                }
            }
        }
        return min;
    }

    /** Notes the last event of the log at this time. */
    void sample(long now, MessageId end, long deadlineNanos) {
        if (samples.isEmpty() || now - samples.getLast().time() >= deadlineNanos / SAMPLES_PER_DEADLINE) {
            samples.add(new Sample(now, end));
        }
        while (samples.size() > 1 && now - secondSample().time() >= deadlineNanos) {
            samples.removeFirst();
        }
    }

    private Sample secondSample() {
        var iterator = samples.iterator();
        iterator.next();
        return iterator.next();
    }

    /**
     * Whether a needed mirror has left an event unanswered for longer than the deadline. Without an unanswered event
     * silence is no fault.
     *
     * @param hasPendingCommit whether anything waits for a commit
     */
    boolean isLate(int node, long now, long deadlineNanos, boolean hasPendingCommit) {
        MirrorSession session = sessions.get(node);
        if (session == null || !session.isStreaming()) {
            long since = absentSince.computeIfAbsent(node, key -> now);
            return hasPendingCommit && now - since >= deadlineNanos;
        }
        Sample oldest = samples.peekFirst();
        boolean isBehind = oldest != null
                && now - oldest.time() >= deadlineNanos
                && (session.received.compareTo(oldest.end()) < 0 || session.durable.compareTo(oldest.end()) < 0);
        if (!isBehind) {
            session.hasCaughtUp = true;
            behindSince.remove(node);
            return false;
        }
        // After a new session the mirror has the whole deadline to catch up.
        return session.hasCaughtUp || now - behindSince.computeIfAbsent(node, key -> now) >= deadlineNanos;
    }

    void onShrinkProposed(int node) {
        if (!rules.isEnabled(ProtocolRule.SHRINK_COUNTS_WHEN_APPLIED)) {
            assumedRemoved.add(node);
        }
    }
}
