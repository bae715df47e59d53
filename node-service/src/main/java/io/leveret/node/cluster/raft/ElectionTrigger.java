package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Starts an election as soon as the Raft leader has exited, or has been silent for the election timeout. In the first
 * case, {@link EarlyElectionTimer} staggers the voters. Runs on the metadata worker thread, but
 * {@link #onProcessExited} is thread-safe.
 */
final class ElectionTrigger implements AutoCloseable {

    /** Interval between pre-vote rounds. Also allows the leader's heartbeat to arrive after all nodes were paused. */
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** Delay between voters' pre-votes. Simultaneous ones would reset each other's timers, so no election starts. */
    private static final long STAGGER_NANOS = Duration.ofMillis(30).toNanos();

    private final LocalRaftServer raft;
    private final Duration timeout;
    private final Runnable wakeWorker;
    private final NodeName self;
    private final Queue<NodeName> exitedNodes = new ConcurrentLinkedQueue<>();
    private final EarlyElectionTimer earlyElection = new EarlyElectionTimer();
    private final PreVoteRequester preVotes = new PreVoteRequester();
    private volatile boolean detectsSilence;
    private @Nullable PreVoteState preVoteState;
    /** Time of the next check, which is the earliest that the Raft leader's heartbeat timeout can expire. */
    private long nextCheckAt;

    /** State of the pre-vote attempts since the Raft leader last sent a message. */
    private static final class PreVoteState {
        final RaftPeerId leader;
        final Set<RaftPeerId> grantedVoters = ConcurrentHashMap.newKeySet();
        CompletableFuture<Boolean> round = CompletableFuture.completedFuture(false);
        long nextRoundAt;

        PreVoteState(RaftPeerId leader, long firstRoundAt) {
            this.leader = leader;
            this.nextRoundAt = firstRoundAt;
        }
    }

    ElectionTrigger(LocalRaftServer raft, MetadataSettings settings, Runnable wakeWorker, long now) {
        this.nextCheckAt = now;
        this.raft = raft;
        this.timeout = settings.minElectionTimeout();
        this.self = settings.node();
        this.wakeWorker = wakeWorker;
    }

    /** Enables early elections when the Raft leader stops responding. Otherwise only Ratis's slower timer applies. */
    void enableSilenceDetection() {
        detectsSilence = true;
    }

    void onProcessExited(NodeName node) {
        exitedNodes.add(node);
        wakeWorker.run();
    }

    /** Starts an election if one is due. Returns the nanoseconds until the next call is due. */
    long step(long now, Supplier<Set<NodeName>> voters) {
        for (NodeName node = exitedNodes.poll(); node != null; node = exitedNodes.poll()) {
            earlyElection.onProcessExited(node, now);
        }
        RaftPeerId leader = raft.leader();
        long delayNanos = detectsSilence ? checkSilence(leader, now) : Long.MAX_VALUE;
        NodeName leaderName = leader == null ? null : new NodeName(leader.toString());
        if (earlyElection.isPending() && earlyElection.checkDue(now, self, leaderName, voters.get())) {
            raft.electionPolicy().startElectionNow();
        }
        return earlyElection.isPending() ? Math.min(RETRY_NANOS, delayNanos) : delayNanos;
    }

    private long checkSilence(@Nullable RaftPeerId leader, long now) {
        if (nextCheckAt - now > 0) {
            return nextCheckAt - now;
        }
        RaftServer.Division division = raft.division();
        long remainingNanos = division == null
                ? timeout.toNanos()
                : timeout.minus(PreVoteRequester.leaderSilence(division)).toNanos();
        if (division == null || leader == null || remainingNanos > 0) {
            return resetAndScheduleCheck(remainingNanos, now);
        }
        PreVoteState current = preVoteState;
        if (current == null || !current.leader.equals(leader)) {
            long votersAhead = raft.currentVoters().stream()
                    .filter(voter -> voter.getId().toString().compareTo(self.value()) < 0)
                    .count();
            current = new PreVoteState(leader, now + RETRY_NANOS + votersAhead * STAGGER_NANOS);
            preVoteState = current;
        }
        if (current.round.getNow(false)) {
            raft.electionPolicy().startElectionNow();
            return resetAndScheduleCheck(timeout.toNanos(), now);
        }
        if (current.round.isDone() && now - current.nextRoundAt >= 0) {
            current.nextRoundAt = now + RETRY_NANOS;
            current.round = preVotes.requestPreVotes(division, leader, current.grantedVoters);
            current.round.thenRun(wakeWorker);
        }
        return current.nextRoundAt - now > 0 ? current.nextRoundAt - now : RETRY_NANOS;
    }

    private long resetAndScheduleCheck(long nanos, long now) {
        preVoteState = null;
        nextCheckAt = now + Math.max(STAGGER_NANOS, nanos);
        return nextCheckAt - now;
    }

    @Override
    public void close() {
        preVotes.close();
    }
}
