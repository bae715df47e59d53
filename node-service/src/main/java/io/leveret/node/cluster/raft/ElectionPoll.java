package io.leveret.node.cluster.raft;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a Raft leader before the election timeout, when this node has evicted its mirrors for silence. Raft's
 * pre-vote is refused that early, so the candidate polls the other voters instead. Each probes the leader itself, and
 * agrees only if it gets no response either. See docs/internals/replication.md, "Eviction".
 *
 * <p>A node takes part in one round at a time, and supports only the best candidate that it knows in that round, so
 * simultaneous candidates do not split the vote. Deterministic. Not thread-safe.
 */
final class ElectionPoll {
    static final long CHECK_NANOS = Duration.ofMillis(10).toNanos();
    /** Limits the elections that a cluster with overloaded nodes can hold. */
    static final long MIN_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    /** Counted in checks, because elapsed time would include the pauses of this node. */
    private static final int SILENT_CHECKS = 5;

    private static final int GRACE_ROUND_TRIPS = 3;
    /** By then the election timeout applies. */
    private static final long MAX_ROUND_NANOS = Duration.ofSeconds(1).toNanos();
    /** Ratis reports the leader's silence in whole milliseconds. */
    private static final long SILENCE_RESOLUTION_NANOS = Duration.ofMillis(1).toNanos();

    /**
     * This node's view of Raft.
     *
     * @param silenceNanos the time since the leader's last Raft message
     */
    record Follower(NodeName leader, long silenceNanos, Candidacy self, Set<NodeName> voters) {}

    interface Host {
        /** Returns null unless this node follows a known leader. */
        @Nullable
        Follower follower();

        ElectionPeers.@Nullable Activity probe(NodeName leader);

        /** Runs {@code onAgreed} in a later step, if the voter agrees. */
        void poll(NodeName voter, Candidacy candidacy, Runnable onAgreed);

        void startElection();
    }

    private static final class Round {
        final long startedAt;
        final ElectionPeers.Activity initial;
        Candidacy best;
        /** Non-null while the best candidate is another node, and has no response. */
        @Nullable
        Consumer<Boolean> respond;

        long nextCheckAt;
        long probeCount;
        int silentChecks;
        int supporters;

        Round(long now, ElectionPeers.Activity initial, Candidacy best) {
            this.startedAt = now;
            this.initial = initial;
            this.best = best;
            this.nextCheckAt = now + CHECK_NANOS;
            this.probeCount = initial.probeCount();
        }

        void refuse() {
            if (respond != null) {
                respond.accept(false);
                respond = null;
            }
        }
    }

    private final Host host;
    private @Nullable Round round;
    private long quietUntil;

    ElectionPoll(Host host, long now) {
        this.host = host;
        this.quietUntil = now;
    }

    /** Becomes a candidate if the node is the leader, unless another candidate has polled this node first. */
    void onNodeSilent(NodeName node, long now) {
        Follower follower = host.follower();
        if (round == null && follower != null && follower.leader().equals(node)) {
            Round opened = open(follower, follower.self(), now);
            if (opened != null) {
                campaign(opened, follower);
            }
        }
    }

    /** Handles another node's poll. {@code respond} is called once, in this call or a later step. */
    void onPolled(Candidacy candidate, Consumer<Boolean> respond, long now) {
        Follower follower = host.follower();
        if (follower == null || follower.self().term() != candidate.term()) {
            respond.accept(false);
            return;
        }
        Round current = round == null ? open(follower, candidate, now) : round;
        if (current == null || current.best.outranks(candidate)) {
            respond.accept(false);
        } else if (follower.self().hasLaterLogThan(candidate)) {
            // Raft forbids a vote for that candidate, so this node stands instead.
            respond.accept(false);
            campaign(current, follower);
        } else {
            current.refuse();
            current.best = candidate;
            current.respond = respond;
        }
    }

    private @Nullable Round open(Follower follower, Candidacy candidate, long now) {
        ElectionPeers.Activity activity = now - quietUntil < 0 ? null : host.probe(follower.leader());
        round = activity == null ? null : new Round(now, activity, candidate);
        return round;
    }

    private void campaign(Round current, Follower follower) {
        current.refuse();
        current.best = follower.self();
        current.supporters = 0;
        for (NodeName voter : follower.voters()) {
            if (!voter.equals(follower.leader()) && !voter.equals(current.best.node())) {
                host.poll(voter, current.best, () -> current.supporters++);
            }
        }
    }

    /** Returns the nanoseconds until the next call is due. */
    long step(long now) {
        Round current = round;
        if (current == null) {
            return Long.MAX_VALUE;
        }
        Follower follower = host.follower();
        ElectionPeers.Activity activity = follower == null ? null : host.probe(follower.leader());
        if (follower == null || activity == null || isObsolete(current, follower, activity, now)) {
            current.refuse();
            round = null;
            return Long.MAX_VALUE;
        }
        if (now - current.nextCheckAt >= 0) {
            current.nextCheckAt = now + CHECK_NANOS;
            current.silentChecks += activity.probeCount() == current.probeCount ? 0 : 1;
            current.probeCount = activity.probeCount();
        }
        if (current.silentChecks >= SILENT_CHECKS + GRACE_ROUND_TRIPS * activity.roundTripNanos() / CHECK_NANOS) {
            if (current.respond != null) {
                current.respond.accept(true);
                return conclude(now);
            } else if (current.best.node().equals(follower.self().node())
                    && current.supporters + 1 >= Majority.of(follower.voters().size())) {
                host.startElection();
                return conclude(now);
            }
        }
        return current.nextCheckAt - now;
    }

    /** Whether the leader has been replaced, or has sent anything since the round began, or the round has timed out. */
    private static boolean isObsolete(Round current, Follower follower, ElectionPeers.Activity activity, long now) {
        long elapsedNanos = now - current.startedAt;
        return follower.self().term() != current.best.term()
                || activity.readCount() != current.initial.readCount()
                || follower.silenceNanos() + SILENCE_RESOLUTION_NANOS < elapsedNanos
                || elapsedNanos > MAX_ROUND_NANOS;
    }

    private long conclude(long now) {
        round = null;
        quietUntil = now + MIN_INTERVAL_NANOS;
        return Long.MAX_VALUE;
    }
}
