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
    private volatile boolean isStanding = true;

    /** @param started this node's part of the group; null while it has none */
    void begin(RaftServer.@Nullable Division started) {
        division = started;
        review();
        if (started != null) {
            synchronized (started) {
                if (started.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
                    RatisInternals.startAsFollower(started);
                }
            }
        }
    }

    /** A learner does not stand, although the older part of its log may have its name as that of a voter. */
    void learner(boolean isLearnerNow) {
        isLearner = isLearnerNow;
        review();
    }

    /** The voters may have changed. */
    void review() {
        RaftServer.Division own = division;
        if (own == null || isStanding == mayStand(own)) {
            return;
        }
        // Ratis changes its role under this lock.
        synchronized (own) {
            isStanding = mayStand(own);
            RatisInternals.pauseElections(own, !isStanding);
            if (isStanding && own.getInfo().isCandidate() && own.getInfo().isAlive()) {
                RatisInternals.becomeFollower(own);
            }
        }
    }

    private boolean mayStand(RaftServer.Division own) {
        return !isLearner
                && own.getRaftConf().getCurrentPeers().stream()
                        .anyMatch(each -> each.getId().equals(own.getId()));
    }

    /**
     * Stands for election now, and not only when the leader has been silent for a while. Ratis has this for a leader that
     * hands over to this node.
     */
    void standNow() {
        RaftServer.Division own = division;
        RaftPeerId leader = own == null ? null : own.getInfo().getLeaderId();
        TermIndex last = own == null ? null : own.getRaftLog().getLastEntryTermIndex();
        if (own == null || leader == null || last == null || !isStanding) {
            return;
        }
        RaftRpcRequestProto asLeader = RaftRpcRequestProto.newBuilder()
                .setRequestorId(leader.toByteString())
                .setReplyId(own.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(own.getMemberId().getGroupId().toByteString()))
                .build();
        try {
            boolean isAccepted = own.getRaftServer()
                    .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(asLeader)
                            .setLeaderLastEntry(last.toProto())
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
