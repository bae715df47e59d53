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
 * When this node votes, and when it stands for election. Raft wants a node to vote whatever its own log says about its
 * membership, because a change of voters that was interrupted may need that vote (Ongaro, "Consensus: Bridging Theory and
 * Practice", section 4.1). In Ratis a node that is joining refuses to vote, and one that is leaving ends itself
 * with its first election. Then a cluster of two never has a leader again. So here every node votes, and only a voter
 * stands. Any thread.
 */
final class ElectionPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionPolicy.class);

    private volatile RaftServer.@Nullable Division division;
    private volatile boolean isLearner;
    private volatile boolean isElectionEnabled = true;

    /** @param newDivision this node's part of the group; null while it has none */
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

    /** A learner does not stand, although the older part of its log may have its name as that of a voter. */
    void setLearner(boolean learner) {
        isLearner = learner;
        updateEligibility();
    }

    /** The voters may have changed. */
    void updateEligibility() {
        RaftServer.Division localDivision = division;
        if (localDivision == null || isElectionEnabled == isEligible(localDivision)) {
            return;
        }
        // Ratis changes its role under this lock.
        synchronized (localDivision) {
            isElectionEnabled = isEligible(localDivision);
            RatisInternals.pauseElections(localDivision, !isElectionEnabled);
            if (isElectionEnabled
                    && localDivision.getInfo().isCandidate()
                    && localDivision.getInfo().isAlive()) {
                RatisInternals.becomeFollower(localDivision);
            }
        }
    }

    private boolean isEligible(RaftServer.Division localDivision) {
        return !isLearner
                && localDivision.getRaftConf().getCurrentPeers().stream()
                        .anyMatch(each -> each.getId().equals(localDivision.getId()));
    }

    /**
     * Stands for election now, and not only when the leader has been silent for a while. Ratis has this for a leader that
     * hands over to this node.
     */
    void startElectionNow() {
        RaftServer.Division localDivision = division;
        RaftPeerId leader =
                localDivision == null ? null : localDivision.getInfo().getLeaderId();
        TermIndex lastEntry =
                localDivision == null ? null : localDivision.getRaftLog().getLastEntryTermIndex();
        if (localDivision == null || leader == null || lastEntry == null || !isElectionEnabled) {
            return;
        }
        RaftRpcRequestProto requestFromLeader = RaftRpcRequestProto.newBuilder()
                .setRequestorId(leader.toByteString())
                .setReplyId(localDivision.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(localDivision.getMemberId().getGroupId().toByteString()))
                .build();
        try {
            boolean isAccepted = localDivision
                    .getRaftServer()
                    .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(requestFromLeader)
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
