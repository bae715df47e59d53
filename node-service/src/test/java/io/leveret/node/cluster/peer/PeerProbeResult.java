package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The result of a probe: whether a node would accept a link with this one. */
public sealed interface PeerProbeResult {
    record Accepted(NodeName peer) implements PeerProbeResult {}

    record Refused(String peer, PeerRefusal reason) implements PeerProbeResult {}

    /** The other node did not respond in the link protocol. */
    record Unreachable(String reason) implements PeerProbeResult {}

    /** Checks whether the node at the address would accept the transport's node, without opening a link. */
    static CompletionStage<PeerProbeResult> probe(NettyPeerTransport transport, InetSocketAddress address) {
        CompletableFuture<PeerProbeResult> result = new CompletableFuture<>();
        transport.probe(address, new PeerClient.ConnectCallback() {
            @Override
            public void onAuthenticated(AuthenticatedConnection connection, ResumePosition position) {
                result.complete(new Accepted(connection.peer()));
            }

            @Override
            public void onRefused(String peer, PeerRefusal reason) {
                result.complete(new Refused(peer.isEmpty() ? address.toString() : peer, reason));
            }

            @Override
            public void onFailed(String reason) {
                result.complete(new Unreachable(reason));
            }
        });
        return result;
    }
}
