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
 * Starts an election as soon as the Raft leader has ended, or has been silent for the election timeout. {@link EarlyElectionTimer}
 * orders the voters in the first case. Steps run on the worker of the store, {@link #processEnded} on any thread.
 */
final class ElectionTrigger implements AutoCloseable {

    /** After a pause of all nodes, the leader's heartbeat arrives within this time. Also the pause between two pre-votes. */
    private static final long AGAIN_NANOS = Duration.ofMillis(100).toNanos();

    /** Two voters that ask at the same moment reset each other's timer, and neither stands. */
    private static final long APART_NANOS = Duration.ofMillis(30).toNanos();

    private final LocalRaftServer raft;
    private final Duration timeout;
    private final Runnable wake;
    private final NodeName self;
    private final Queue<NodeName> ended = new ConcurrentLinkedQueue<>();
    private final EarlyElectionTimer election = new EarlyElectionTimer();
    private final PreVoteRequester preVotes = new PreVoteRequester();
    private volatile boolean isSilenceWatched;
    private @Nullable PreVoteState silence;
    /** The leader cannot have been silent for the timeout before this time. */
    private long nextCheck;

    /** One silence of one leader. */
    private static final class PreVoteState {
        final RaftPeerId leader;
        final Set<RaftPeerId> granted = ConcurrentHashMap.newKeySet();
        CompletableFuture<Boolean> round = CompletableFuture.completedFuture(false);
        long nextRound;

        PreVoteState(RaftPeerId leader, long firstRound) {
            this.leader = leader;
            this.nextRound = firstRound;
        }
    }

    ElectionTrigger(LocalRaftServer raft, MetadataSettings settings, Runnable wake, long now) {
        this.nextCheck = now;
        this.raft = raft;
        this.timeout = settings.electionMin();
        this.self = settings.node();
        this.wake = wake;
    }

    /** Without this, a silent leader is left to the timer of Ratis. */
    void watchSilence() {
        isSilenceWatched = true;
    }

    void processEnded(NodeName node) {
        ended.add(node);
        wake.run();
    }

    /** @return nanoseconds until the next step may have work */
    long step(long now, Supplier<Set<NodeName>> voters) {
        for (NodeName each = ended.poll(); each != null; each = ended.poll()) {
            election.ended(each, now);
        }
        RaftPeerId leader = raft.leader();
        long wait = isSilenceWatched ? checkSilence(leader, now) : Long.MAX_VALUE;
        NodeName name = leader == null ? null : new NodeName(leader.toString());
        if (election.isPending() && election.isDue(now, self, name, voters.get())) {
            raft.candidacy().standNow();
        }
        return election.isPending() ? Math.min(AGAIN_NANOS, wait) : wait;
    }

    private long checkSilence(@Nullable RaftPeerId leader, long now) {
        if (nextCheck - now > 0) {
            return nextCheck - now;
        }
        RaftServer.Division own = raft.division();
        long left = own == null
                ? timeout.toNanos()
                : timeout.minus(PreVoteRequester.silence(own)).toNanos();
        if (own == null || leader == null || left > 0) {
            return checkIn(left, now);
        }
        PreVoteState current = silence;
        if (current == null || !current.leader.equals(leader)) {
            long before = raft.members().stream()
                    .filter(each -> each.getId().toString().compareTo(self.value()) < 0)
                    .count();
            current = new PreVoteState(leader, now + AGAIN_NANOS + before * APART_NANOS);
            silence = current;
        }
        if (current.round.getNow(false)) {
            raft.candidacy().standNow();
            return checkIn(timeout.toNanos(), now);
        }
        if (current.round.isDone() && now - current.nextRound >= 0) {
            current.nextRound = now + AGAIN_NANOS;
            current.round = preVotes.ask(own, leader, current.granted);
            current.round.thenRun(wake);
        }
        return current.nextRound - now > 0 ? current.nextRound - now : AGAIN_NANOS;
    }

    private long checkIn(long nanos, long now) {
        silence = null;
        nextCheck = now + Math.max(APART_NANOS, nanos);
        return nextCheck - now;
    }

    @Override
    public void close() {
        preVotes.close();
    }
}
