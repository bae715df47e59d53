package io.leveret.node.cluster.raft;

import java.security.MessageDigest;
import java.util.function.Consumer;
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
 * @param onRequest sees each request first, and must check its group id
 */
record RaftAuthInterceptor(RaftGroupId password, Runnable onResponse, Runnable beforePromise, RequestHandler onRequest)
        implements ServerInterceptor {
    static final String REFUSAL_MESSAGE = "not a node of this cluster";

    interface RequestHandler {
        /** Passes the request, or another of its type, to Ratis. Returns false instead if the caller must retry. */
        boolean handle(Object request, Consumer<Object> ratis);
    }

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
            @SuppressWarnings("unchecked") // onRequest preserves the type
            public void onMessage(Q message) {
                if (isRefused) {
                    return;
                }
                if (!isAllowed(message)) {
                    refuse(Status.PERMISSION_DENIED.withDescription(REFUSAL_MESSAGE));
                } else if (!onRequest.handle(message, request -> super.onMessage((Q) request))) {
                    refuse(Status.UNAVAILABLE.withDescription("this node is not ready for the request"));
                }
            }

            private void refuse(Status status) {
                isRefused = true;
                call.close(status, new Metadata());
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
