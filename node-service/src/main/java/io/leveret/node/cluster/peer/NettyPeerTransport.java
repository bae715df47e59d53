package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.Randomness;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * TCP transport for a node's links. {@link PeerServer} accepts connections, {@link PeerClient} initiates them, and
 * {@link PeerLinks} tracks each peer's open link. Services and listeners must be added before {@link #start}.
 */
public final class NettyPeerTransport implements PeerTransport, AutoCloseable {
    private final PeerServices services = new PeerServices();
    private final PeerLinks links;
    private final PeerServer server;
    private final PeerClient client;

    public NettyPeerTransport(PeerConfig config, EventLoops loops, Randomness random) {
        this(config, loops, random, NettyPeerLink.MAX_WAITING_BYTES);
    }

    /** @param maxWaitingBytes the limit on bytes queued for a peer, beyond which a stalled link is closed */
    NettyPeerTransport(PeerConfig config, EventLoops loops, Randomness random, long maxWaitingBytes) {
        this.links = new PeerLinks(config, loops, random, services, maxWaitingBytes);
        this.server = new PeerServer(links);
        this.client = new PeerClient(links, loops.next());
        services.addListener(new PeerExitDetector(client, services));
    }

    /**
     * Starts listening, and returns the bound port, which the system chooses if the configured port is 0. Throws
     * {@link java.io.UncheckedIOException} if the address cannot be bound.
     */
    public int start() {
        return server.start();
    }

    /** Sends large frames in chunks once the condition holds, which must mean that all peers can reassemble them. */
    public void enableChunkingWhen(BooleanSupplier condition) {
        links.enableChunkingWhen(condition);
    }

    @Override
    public void register(PeerServiceId id, PeerService service) {
        services.register(id, service);
    }

    @Override
    public void addListener(PeerListener listener) {
        services.addListener(listener);
    }

    @Override
    public @Nullable PeerLink link(NodeName peer) {
        return links.find(peer);
    }

    @Override
    public void setMembers(Map<NodeName, InetSocketAddress> members) {
        client.setMembers(members);
    }

    /** Performs the handshake with a node without opening a link, for tests. */
    void probe(InetSocketAddress address, PeerClient.ConnectCallback callback) {
        client.probe(address, callback);
    }

    /** Checks whether the member's host refuses connections to its inter-node port, which proves the node is down. */
    public CompletionStage<Boolean> checkConnectionRefused(NodeName member) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        client.probePort(member, outcome -> result.complete(outcome == PeerClient.PortStatus.REFUSED));
        return result;
    }

    @Override
    public void close() {
        server.close();
        client.close();
        links.close();
    }
}
