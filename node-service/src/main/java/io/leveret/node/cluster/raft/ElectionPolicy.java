package io.leveret.node.cluster.raft;

import io.leveret.model.Causes;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls when this node votes and when it stands for election. Raft requires a node to vote regardless of what its
 * own log says about its membership, because an interrupted configuration change may need that vote (Ongaro,
 * "Consensus: Bridging Theory and Practice", section 4.1). In Ratis, a joining node refuses to vote, and a leaving node
 * shuts down at its first election, which leaves a two-node cluster permanently leaderless. This class therefore lets
 * every node vote, but only voters become candidates. Ratis listeners would add an interruptible step and no safety. If
 * two nodes shrink to one, and that one crashes before it stores the change, it still needs force_boot. Thread-safe.
 */
final class ElectionPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionPolicy.class);

    private volatile RaftServer.@Nullable Division division;
    private volatile boolean isLearner;
    private volatile boolean isElectionEnabled = true;

    /** @param newDivision this node's Ratis division, or null if it has none yet */
    void start(RaftServer.@Nullable Division newDivision) {
        division = newDivision;
        updateEligibility();
        if (newDivision != null) {
            synchronized (newDivision) {
                if (newDivision.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
                    RatisInternals.startAsFollower(newDivision);
                }
            }
        }
    }

    /** Sets whether this node is a learner, which never starts an election even if its log lists it as a voter. */
    void setLearner(boolean learner) {
        isLearner = learner;
        updateEligibility();
    }

    /** Pauses or resumes elections as needed. Called whenever the voters may have changed. */
    void updateEligibility() {
        RaftServer.Division current = division;
        if (current == null || isElectionEnabled == isEligible(current)) {
            return;
        }
        // Ratis changes its role under this lock.
        synchronized (current) {
            isElectionEnabled = isEligible(current);
            RatisInternals.pauseElections(current, !isElectionEnabled);
            if (isElectionEnabled
                    && current.getInfo().isCandidate()
                    && current.getInfo().isAlive()) {
                RatisInternals.becomeFollower(current);
            }
        }
    }

    private boolean isEligible(RaftServer.Division current) {
        return !isLearner
                && current.getRaftConf().getCurrentPeers().stream()
                        .anyMatch(peer -> peer.getId().equals(current.getId()));
    }

    /** Starts an election without waiting for the timeout, using Ratis's mechanism for leadership transfer. */
    void startElectionNow() {
        RaftServer.Division current = division;
        RaftPeerId leader = current == null ? null : current.getInfo().getLeaderId();
        TermIndex lastEntry = current == null ? null : current.getRaftLog().getLastEntryTermIndex();
        if (current == null || leader == null || lastEntry == null || !isElectionEnabled) {
            return;
        }
        RaftRpcRequestProto request = RaftRpcRequestProto.newBuilder()
                .setRequestorId(leader.toByteString())
                .setReplyId(current.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(current.getMemberId().getGroupId().toByteString()))
                .build();
        try {
            boolean isAccepted = current.getRaftServer()
                    .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(request)
                            .setLeaderLastEntry(lastEntry.toProto())
                            .build())
                    .getServerReply()
                    .getSuccess();
            LOG.info(
                    "the Raft leader {} has stopped or is silent; this node starts an election (accepted: {})",
                    leader,
                    isAccepted);
        } catch (IOException e) {
            LOG.info("cannot start a Raft election yet: {}", Causes.describe(e));
        }
    }
}
