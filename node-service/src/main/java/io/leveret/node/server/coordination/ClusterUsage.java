package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.RemoteUsageProvider;
import io.leveret.node.broker.auth.Usage;
import io.leveret.node.broker.auth.Usage.Count;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queries the other nodes' connection and channel counts to enforce cluster-wide limits. A node that is unreachable or
 * does not respond in time counts as zero, because its clients are about to lose their connections.
 */
public final class ClusterUsage implements RemoteUsageProvider {
    /** Timeout of a usage query to another node. Opening a client connection may be delayed by this long. */
    private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final Supplier<List<NodeName>> otherNodes;
    private volatile @Nullable PeerRequests requests;

    public ClusterUsage(Supplier<List<NodeName>> otherNodes) {
        this.otherNodes = otherNodes;
    }

    /**
     * Starts querying the other nodes, and serving their queries from the given registry. The registry is not a
     * constructor argument because it belongs to the AMQP server, which depends on this object.
     */
    public void listenTo(PeerTransport transport, SerialExecutor executor, ConnectionRegistry connections) {
        requests = PeerRequests.register(
                transport,
                PeerServiceId.USAGE,
                executor,
                (requester, request) -> CompletableFuture.completedFuture(handleRequest(connections, request)));
    }

    @Override
    public CompletionStage<Usage> query(UserName user, VhostName vhost) {
        PeerRequests peerRequests = requests;
        if (peerRequests == null) {
            return CompletableFuture.completedFuture(Usage.NONE);
        }
        List<CompletableFuture<Usage>> responses = otherNodes.get().stream()
                .map(node -> peerRequests
                        .request(node, encodeRequest(user, vhost), RESPONSE_TIMEOUT_NANOS)
                        .thenApply(ClusterUsage::decodeResponse)
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(ignored ->
                        responses.stream().map(CompletableFuture::join).reduce(Usage.NONE, Usage::plus));
    }

    /** Encodes the user and vhost names, each prefixed with its length as u16. */
    private static ByteBuffer encodeRequest(UserName user, VhostName vhost) {
        byte[] userBytes = user.value().getBytes(StandardCharsets.UTF_8);
        byte[] vhostBytes = vhost.value().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(2 * Short.BYTES + userBytes.length + vhostBytes.length)
                .putShort((short) userBytes.length)
                .put(userBytes)
                .putShort((short) vhostBytes.length)
                .put(vhostBytes)
                .flip();
    }

    private static String readName(ByteBuffer in) {
        byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Responds with the open and pending counts (i32) of vhost connections, user connections and channels. */
    private static ByteBuffer handleRequest(ConnectionRegistry connections, ByteBuffer request) {
        Usage usage = connections.usage(new UserName(readName(request)), new VhostName(readName(request)));
        ByteBuffer out = ByteBuffer.allocate(6 * Integer.BYTES);
        for (Count count : List.of(usage.vhostConnections(), usage.userConnections(), usage.channels())) {
            out.putInt(count.open()).putInt(count.pending());
        }
        return out.flip();
    }

    private static Usage decodeResponse(PeerResponse response) {
        if (!(response instanceof PeerResponse.Success success)) {
            return Usage.NONE;
        }
        ByteBuffer in = success.payload();
        return new Usage(readCount(in), readCount(in), readCount(in));
    }

    private static Count readCount(ByteBuffer in) {
        return new Count(in.getInt(), in.getInt());
    }
}
