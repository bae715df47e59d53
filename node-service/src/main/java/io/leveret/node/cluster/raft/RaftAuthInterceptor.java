package io.leveret.node.cluster.raft;

import java.security.MessageDigest;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupManagementRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Blocks Raft calls from callers without the cluster secret. Ratis has no authentication, but each call must specify
 * the group id, which is derived from the secret. Two calls need no group id: listing groups and adding a group. This
 * interceptor guards those.
 *
 * @param password the group id that a caller must supply to list the groups
 * @param onResponse runs for each response from this node, which may acknowledge that an entry is on disk
 * @param beforePromise runs before a response that grants a vote or acknowledges a snapshot; an exception withholds the
 *     response
 * @param onRequest sees each request first, must check its group id, and returns the request of that type for Ratis
 */
record RaftAuthInterceptor(
        RaftGroupId password, Runnable onResponse, Runnable beforePromise, UnaryOperator<Object> onRequest)
        implements ServerInterceptor {
    static final String REFUSAL_MESSAGE = "not a node of this cluster";

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall<Q, A> interceptedCall = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A message) {
                if (isPromise(message)) {
                    beforePromise.run();
                }
                onResponse.run();
                super.sendMessage(message);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(interceptedCall, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q message) {
                if (isAllowed(message)) {
                    @SuppressWarnings("unchecked") // onRequest preserves the type
                    Q request = (Q) onRequest.apply(message);
                    super.onMessage(request);
                } else if (!isRefused) {
                    isRefused = true;
                    call.close(Status.PERMISSION_DENIED.withDescription(REFUSAL_MESSAGE), new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static boolean isPromise(Object response) {
        return response instanceof InstallSnapshotReplyProto
                || (response instanceof RequestVoteReplyProto vote
                        && vote.getServerReply().getSuccess());
    }

    private boolean isAllowed(Object message) {
        if (message instanceof GroupListRequestProto list) {
            return MessageDigest.isEqual(
                    password.toByteString().toByteArray(),
                    list.getRpcRequest().getRaftGroupId().getId().toByteArray());
        }
        return !(message instanceof GroupManagementRequestProto);
    }
}
