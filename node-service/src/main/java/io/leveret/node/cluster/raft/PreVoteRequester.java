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
 * Asks the other voters whether they would elect this node in place of a silent leader. Ratis does that too, but its timer
 * checks only once in each election timeout, and so takes up to four times the minimum. One thread.
 */
final class PreVoteRequester implements AutoCloseable {

    private static final int THREADS = 4;
    private static final int WAITING_MAX = 64;

    private final WorkerPool calls = new WorkerPool("pre-vote", THREADS, WAITING_MAX);

    /** How long this node has not heard from the Raft leader; zero unless it is a follower. */
    static Duration silence(RaftServer.Division own) {
        RoleInfoProto role = own.getInfo().getRoleInfoProto();
        return Duration.ofMillis(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs());
    }

    /**
     * Completes with whether a majority agrees. It never fails.
     *
     * @param granted the voters that have agreed during this silence, which is added to. They would refuse a second time,
     *     because a pre-vote resets their election timer.
     */
    CompletableFuture<Boolean> ask(RaftServer.Division own, RaftPeerId leader, Set<RaftPeerId> granted) {
        Collection<RaftPeer> voters = own.getRaftConf().getCurrentPeers();
        TermIndex last = own.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        int needed = Majority.of(voters.size()) - 1;
        CompletableFuture<?>[] answers = voters.stream()
                .map(RaftPeer::getId)
                .filter(each -> !each.equals(leader) && !each.equals(own.getId()) && !granted.contains(each))
                .map(each -> CompletableFuture.runAsync(
                        () -> {
                            if (isGranted(own, each, last) && granted.add(each) && granted.size() >= needed) {
                                result.complete(true);
                            }
                        },
                        calls))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(answers).whenComplete((all, failure) -> result.complete(false));
        return result;
    }

    private static boolean isGranted(RaftServer.Division own, RaftPeerId voter, TermIndex last) {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(own.getId().toByteString())
                        .setReplyId(voter.toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(own.getMemberId().getGroupId().toByteString())))
                .setCandidateTerm(own.getInfo().getCurrentTerm())
                .setCandidateLastEntry(last.toProto())
                .setPreVote(true)
                .build();
        try {
            return own.getRaftServer()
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
        calls.close();
    }
}
