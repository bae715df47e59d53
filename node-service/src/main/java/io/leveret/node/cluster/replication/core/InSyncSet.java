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
    private static final int SAMPLES = 8;

    private final int self;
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
    private final Set<Integer> assumedGone = new HashSet<>();

    private ReplicaSet placement;
    private List<MirrorSession> streams = List.of();

    private record PendingJoin(MirrorSession session, long version) {}

    private record Sample(long time, MessageId end) {}

    InSyncSet(int self, ReplicaSet placement, ProtocolRules rules) {
        this.self = self;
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
    void placement(ReplicaSet next) {
        placement = next;
        pendingJoins.values().removeIf(join -> join.version() < next.version());
        sessions.values().removeIf(each -> !isRecorded(each));
        restream();
    }

    private boolean isRecorded(MirrorSession session) {
        ReplicaSet.Replica recorded = placement.replica(session.node());
        return recorded != null
                && (!rules.has(ProtocolRule.SESSION_NEEDS_BOOT_AND_GENERATION)
                        || (recorded.boot() == session.id.boot() && recorded.generation() == session.id.generation()));
    }

    @Nullable
    MirrorSession session(int node) {
        return sessions.get(node);
    }

    Collection<MirrorSession> sessions() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    /** The sessions that get events. The list never changes: a change makes a new one. */
    List<MirrorSession> streams() {
        return streams;
    }

    void open(MirrorSession session) {
        sessions.put(session.node(), session);
        absentSince.remove(session.node());
        restream();
    }

    void close(int node) {
        if (sessions.remove(node) != null) {
            restream();
        }
    }

    void restream() {
        streams = sessions.values().stream().filter(MirrorSession::isStreaming).toList();
    }

    /** Whether a commit waits for the node. */
    boolean isNeeded(int node) {
        return node == self
                || (placement.isInSync(node) && !assumedGone.contains(node))
                || (pendingJoins.containsKey(node) && rules.has(ProtocolRule.PENDING_JOIN_IS_NEEDED));
    }

    boolean isPendingJoin(int node) {
        return pendingJoins.containsKey(node);
    }

    /** Whether a Hello of the node is to be adopted. */
    boolean isAdopted(int node) {
        return placement.isInSync(node) || (isPendingJoin(node) && rules.has(ProtocolRule.PENDING_JOIN_IS_ADOPTED));
    }

    void joinProposed(MirrorSession session) {
        pendingJoins.put(session.node(), new PendingJoin(session, placement.version()));
    }

    /** Shows the joins whose outcome is unknown. To propose them again does no harm. */
    void forEachPendingJoin(BiConsumer<MirrorSession, Long> visitor) {
        pendingJoins.values().forEach(join -> visitor.accept(join.session(), join.version()));
    }

    /** The last event that all needed replicas have received. @param own the leader's */
    MessageId received(MessageId own) {
        return least(own, false);
    }

    /** The last event that all needed replicas have on disk. @param own the leader's */
    MessageId durable(MessageId own) {
        return least(own, true);
    }

    private MessageId least(MessageId own, boolean isOnDisk) {
        MessageId least = own;
        int behind = 0;
        List<ReplicaSet.Replica> replicas = placement.replicas();
        for (int at = 0; at < replicas.size(); at++) {
            int node = replicas.get(at).node();
            if (node == self || !isNeeded(node)) {
                continue;
            }
            MirrorSession session = sessions.get(node);
            MessageId its = session == null || !session.isStreaming()
                    ? MessageId.ZERO
                    : isOnDisk ? session.durable : session.received;
            if (its.compareTo(least) < 0) {
                behind++;
                if (rules.has(ProtocolRule.COMMIT_NEEDS_ALL) || 2 * behind >= replicas.size()) {
                    least = its;
                }
            }
        }
        return least;
    }

    /** Notes the last event of the log at this time. */
    void sample(long now, MessageId end, long deadline) {
        if (samples.isEmpty() || now - samples.getLast().time() >= deadline / SAMPLES) {
            samples.add(new Sample(now, end));
        }
        while (samples.size() > 1 && now - second().time() >= deadline) {
            samples.removeFirst();
        }
    }

    private Sample second() {
        var each = samples.iterator();
        each.next();
        return each.next();
    }

    /**
     * Whether a needed mirror has left an event unanswered for longer than the deadline. Without an unanswered event
     * silence is no fault.
     *
     * @param isWaiting whether anything waits for a commit
     */
    boolean isLate(int node, long now, long deadline, boolean isWaiting) {
        MirrorSession session = sessions.get(node);
        if (session == null || !session.isStreaming()) {
            long since = absentSince.computeIfAbsent(node, absent -> now);
            return isWaiting && now - since >= deadline;
        }
        Sample oldest = samples.peekFirst();
        boolean isBehind = oldest != null
                && now - oldest.time() >= deadline
                && (session.received.compareTo(oldest.end()) < 0 || session.durable.compareTo(oldest.end()) < 0);
        if (!isBehind) {
            session.hasCaughtUp = true;
            behindSince.remove(node);
            return false;
        }
        // After a new session the mirror has the whole deadline to catch up.
        return session.hasCaughtUp || now - behindSince.computeIfAbsent(node, behind -> now) >= deadline;
    }

    void shrinkProposed(int node) {
        if (!rules.has(ProtocolRule.SHRINK_COUNTS_WHEN_APPLIED)) {
            assumedGone.add(node);
        }
    }
}
