package io.leveret.node.cluster.raft;

import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Clears the flag with which a Ratis leader shuts down a candidate that is not a voter. The leader cannot tell a
 * forgotten node from a joining one that has lost its vote and will request it again. The candidate can, in
 * {@link GroupFormation#checkExcludedByLeader}.
 */
final class VoteResponseInterceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall<Q, A> interceptedCall = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // the copy has the type of the original
            public void sendMessage(A message) {
                super.sendMessage(
                        message instanceof RequestVoteReplyProto vote
                                ? (A) vote.toBuilder().clearShouldShutdown().build()
                                : message);
            }
        };
        return next.startCall(interceptedCall, headers);
    }
}
