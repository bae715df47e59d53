package io.leveret.node.cluster.raft;

import io.leveret.model.Majority;
import io.leveret.node.runtime.WorkerPool;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Sends pre-votes to check whether the other voters would elect this node in place of a silent leader. Ratis does so
 * too, but checks only once per election timeout, so it can take four times the minimum timeout. Not thread-safe.
 */
final class PreVoteRequester implements AutoCloseable {

    private static final int THREADS = 4;
    private static final int MAX_QUEUED_CALLS = 64;

    private final WorkerPool callPool = new WorkerPool("pre-vote", THREADS, MAX_QUEUED_CALLS);

    /** Returns the time since the last message from the Raft leader, or zero if this node is not a follower. */
    static Duration leaderSilence(RaftServer.Division division) {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        return Duration.ofMillis(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs());
    }

    /**
     * Completes with whether a majority grants the pre-vote. Never fails.
     *
     * @param granted the voters that have already agreed since the leader stopped responding; updated by this call.
     *     They would refuse a second request, because a pre-vote resets their election timer.
     */
    CompletableFuture<Boolean> requestPreVotes(
            RaftServer.Division division, RaftPeerId leader, Set<RaftPeerId> granted) {
        Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
        TermIndex lastEntry = division.getRaftLog().getLastEntryTermIndex();
        if (lastEntry == null) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        int required = Majority.of(voters.size()) - 1;
        CompletableFuture<?>[] responses = voters.stream()
                .map(RaftPeer::getId)
                .filter(voter -> !voter.equals(leader) && !voter.equals(division.getId()) && !granted.contains(voter))
                .map(voter -> CompletableFuture.runAsync(
                        () -> {
                            if (requestPreVote(division, voter, lastEntry)
                                    && granted.add(voter)
                                    && granted.size() >= required) {
                                result.complete(true);
                            }
                        },
                        callPool))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(responses).whenComplete((ignored, failure) -> result.complete(false));
        return result;
    }

    private static boolean requestPreVote(RaftServer.Division division, RaftPeerId voter, TermIndex lastEntry) {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(division.getId().toByteString())
                        .setReplyId(voter.toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(division.getMemberId().getGroupId().toByteString())))
                .setCandidateTerm(division.getInfo().getCurrentTerm())
                .setCandidateLastEntry(lastEntry.toProto())
                .setPreVote(true)
                .build();
        try {
            return division.getRaftServer()
                    .getServerRpc()
                    .requestVote(request)
                    .getServerReply()
                    .getSuccess();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        callPool.close();
    }
}
