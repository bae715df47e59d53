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
 * Tracks the replicas that a commit waits for: the leader, the in-sync mirrors, and mirrors proposed for the in-sync
 * set. See docs/internals/replication.md, "Publish and confirm". Owned by one {@link LeaderCore}.
 */
final class InSyncSet {
    /** Number of times that the log end is sampled per mirror ack timeout, in order to detect late mirrors. */
    private static final int SAMPLES_PER_DEADLINE = 8;

    private final int localNode;
    private final ProtocolRules rules;
    private final Map<Integer, MirrorSession> sessions = new HashMap<>();
    /** Proposals to add a mirror to the in-sync set whose outcome is not known yet, by node. */
    private final Map<Integer, PendingJoin> pendingJoins = new HashMap<>();
    /** The time since which each in-sync mirror has been disconnected from the leader, by node. */
    private final Map<Integer, Long> absentSince = new HashMap<>();
    /** The time since which each in-sync mirror has failed to catch up, by node. Reconnecting does not reset it. */
    private final Map<Integer, Long> behindSince = new HashMap<>();
    /** Timestamped samples of the log end, which give a lower bound for the age of an unacknowledged event. */
    private final ArrayDeque<Sample> samples = new ArrayDeque<>(1);
    /** Nodes treated as out of sync as soon as their removal is proposed. Only tests enable this unsafe behaviour. */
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

    /** Applies a newer placement. Drops the sessions of restarted or replaced mirrors, and outdated join proposals. */
    void updatePlacement(ReplicaSet newPlacement) {
        placement = newPlacement;
        pendingJoins.values().removeIf(join -> join.version() < newPlacement.version());
        sessions.values().removeIf(session -> !matchesPlacement(session));
        refreshStreaming();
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

    /** Returns an immutable snapshot of the mirror sessions to which the leader streams events. */
    List<MirrorSession> streamingSessions() {
        return streamingSessions;
    }

    void open(MirrorSession session) {
        sessions.put(session.node(), session);
        absentSince.remove(session.node());
        refreshStreaming();
    }

    void close(int node) {
        if (sessions.remove(node) != null) {
            refreshStreaming();
        }
    }

    void refreshStreaming() {
        streamingSessions =
                sessions.values().stream().filter(MirrorSession::isStreaming).toList();
    }

    /** Returns whether a commit waits for the node. */
    boolean isNeeded(int node) {
        return node == localNode
                || (placement.isInSync(node) && !assumedRemoved.contains(node))
                || (pendingJoins.containsKey(node) && rules.isEnabled(ProtocolRule.PENDING_JOIN_IS_NEEDED));
    }

    boolean isPendingJoin(int node) {
        return pendingJoins.containsKey(node);
    }

    /** Returns whether a connecting mirror can resume from the leader's log, without a full resynchronisation. */
    boolean shouldAdopt(int node) {
        return placement.isInSync(node)
                || (isPendingJoin(node) && rules.isEnabled(ProtocolRule.PENDING_JOIN_IS_ADOPTED));
    }

    void onJoinProposed(MirrorSession session) {
        session.isHoldingCommits = false;
        pendingJoins.put(session.node(), new PendingJoin(session, placement.version()));
    }

    /** Visits the undecided proposals to add a mirror to the in-sync set. Proposing them again is harmless. */
    void forEachPendingJoin(BiConsumer<MirrorSession, Long> visitor) {
        pendingJoins.values().forEach(join -> visitor.accept(join.session(), join.version()));
    }

    /** Returns the last event that all replicas required for a commit have received, given the leader's last event. */
    MessageId minReceived(MessageId leaderPosition) {
        return minPosition(leaderPosition, false);
    }

    /** Returns the last event that all replicas required for a commit have on disk, given the leader's position. */
    MessageId minDurable(MessageId leaderPosition) {
        return minPosition(leaderPosition, true);
    }

    private MessageId minPosition(MessageId leaderPosition, boolean isOnDisk) {
        MessageId min = leaderPosition;
        int behindCount = 0;
        List<ReplicaSet.Replica> replicas = placement.replicas();
        for (int i = 0; i < replicas.size(); i++) {
            int node = replicas.get(i).node();
            MirrorSession session = sessions.get(node);
            if (node == localNode || !(isNeeded(node) || (session != null && session.isHoldingCommits))) {
                continue;
            }
            MessageId position = session == null || !session.isStreaming()
                    ? MessageId.ZERO
                    : isOnDisk ? session.durable : session.received;
            if (position.compareTo(min) < 0) {
                behindCount++;
                if (rules.isEnabled(ProtocolRule.COMMIT_NEEDS_ALL) || 2 * behindCount >= replicas.size()) {
                    min = position;
                }
            }
        }
        return min;
    }

    /** Samples the current end of the log. */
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

    /** Returns whether an in-sync mirror has missed the deadline to ack an event. An idle mirror is never late. */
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
        // After starting a new session, the mirror gets the full deadline to catch up.
        return session.hasCaughtUp || now - behindSince.computeIfAbsent(node, key -> now) >= deadlineNanos;
    }

    void onShrinkProposed(int node) {
        if (!rules.isEnabled(ProtocolRule.SHRINK_COUNTS_WHEN_APPLIED)) {
            assumedRemoved.add(node);
        }
    }
}
