package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Starts an election as soon as the Raft leader has exited, has been silent for the election timeout, or has failed an
 * {@link ElectionPoll}. In the first case, {@link EarlyElectionTimer} staggers the voters. Runs on the metadata worker
 * thread, but the methods that report an event are thread-safe.
 */
final class ElectionTrigger implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTrigger.class);

    /** Interval between pre-vote rounds. Also allows the leader's heartbeat to arrive after all nodes were paused. */
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** Delay between voters' pre-votes. Simultaneous ones would reset each other's timers, so no election starts. */
    private static final long STAGGER_NANOS = Duration.ofMillis(30).toNanos();

    private final LocalRaftServer raft;
    private final Duration timeout;
    private final Runnable wakeWorker;
    private final NodeName self;
    /** The events from other threads. Each takes the current time. */
    private final Queue<LongConsumer> events = new ConcurrentLinkedQueue<>();

    private final EarlyElectionTimer earlyElection = new EarlyElectionTimer();
    private final PreVoteRequester preVotes = new PreVoteRequester();
    private final ElectionPoll poll;
    /** Null unless silence detection is enabled. */
    private volatile @Nullable ElectionPeers peers;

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
        this.poll = new ElectionPoll(new PollHost(), now);
    }

    /** Enables early elections when the Raft leader stops responding. Otherwise only Ratis's slower timer applies. */
    void enableSilenceDetection(ElectionPeers links) {
        peers = links;
    }

    void onProcessExited(NodeName node) {
        submit(now -> earlyElection.onProcessExited(node, now));
    }

    void onNodeSilent(NodeName node) {
        submit(now -> poll.onNodeSilent(node, now));
    }

    CompletionStage<Boolean> onPolled(Candidacy candidate) {
        if (peers == null) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> response = new CompletableFuture<>();
        submit(now -> poll.onPolled(candidate, response::complete, now));
        return response;
    }

    private void submit(LongConsumer event) {
        events.add(event);
        wakeWorker.run();
    }

    /** Starts an election if one is due. Returns the nanoseconds until the next call is due. */
    long step(long now, Supplier<Set<NodeName>> voters) {
        for (LongConsumer event = events.poll(); event != null; event = events.poll()) {
            event.accept(now);
        }
        RaftPeerId leader = raft.leader();
        long delayNanos = peers == null ? Long.MAX_VALUE : Math.min(poll.step(now), checkSilence(leader, now));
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

    private final class PollHost implements ElectionPoll.Host {
        private final ConditionLog refusals = new ConditionLog(LOG, Level.INFO);

        @Override
        public ElectionPoll.@Nullable Follower follower() {
            RaftServer.Division division = raft.division();
            RaftPeerId leader = raft.leader();
            if (division == null || leader == null || !division.getInfo().isFollower()) {
                return null;
            }
            Set<NodeName> voters = new HashSet<>();
            for (RaftPeer voter : raft.currentVoters()) {
                voters.add(new NodeName(voter.getId().toString()));
            }
            TermIndex last = voters.contains(self) ? division.getRaftLog().getLastEntryTermIndex() : null;
            long term = division.getInfo().getCurrentTerm();
            return new ElectionPoll.Follower(
                    new NodeName(leader.toString()),
                    PreVoteRequester.leaderSilence(division).toNanos(),
                    last == null
                            ? new Candidacy(self, term, 0, 0)
                            : new Candidacy(self, term, last.getTerm(), last.getIndex()),
                    voters);
        }

        @Override
        public ElectionPeers.@Nullable Activity probe(NodeName leader) {
            ElectionPeers links = peers;
            return links == null ? null : links.probe(leader);
        }

        @Override
        public void poll(NodeName voter, Candidacy candidacy, Runnable onAgreed) {
            Objects.requireNonNull(peers).poll(voter, candidacy).thenAccept(agrees -> {
                if (agrees) {
                    submit(now -> onAgreed.run());
                } else {
                    refusals.report("voter {} does not agree to an early election", voter);
                }
            });
        }

        @Override
        public void startElection() {
            LOG.info("the Raft leader {} does not respond to a majority of the voters", raft.leader());
            raft.electionPolicy().startElectionNow();
        }
    }

    @Override
    public void close() {
        preVotes.close();
    }
}
