package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.raft.Candidacy;
import io.leveret.node.cluster.raft.ElectionPeers;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.config.EarlyFailover;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Carries the polls for an early Raft election over the inter-node links. Thread-safe. */
public final class ElectionLinks implements ElectionPeers {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

    private final RatisMetadataStore store;
    private final PeerTransport transport;
    private final PeerRequests requests;
    private final boolean isEnabled;

    /** Must be created before the transport starts. Unless the settings enable it, this node neither polls nor agrees. */
    public ElectionLinks(
            RatisMetadataStore store, PeerTransport transport, SerialExecutor executor, EarlyFailover settings) {
        this.isEnabled = settings.electsOnEviction();
        this.store = store;
        this.transport = transport;
        this.requests = PeerRequests.register(
                transport,
                PeerServiceId.ELECTION_POLLS,
                TrafficClass.LIVE,
                executor,
                (peer, request) -> store.onElectionPoll(Candidacy.decode(peer, request))
                        .thenApply(agrees -> ByteBuffer.wrap(new byte[] {(byte) (agrees ? 1 : 0)})));
    }

    @Override
    public @Nullable Activity probe(NodeName node) {
        PeerLink link = transport.link(node);
        if (!isEnabled || link == null || !store.cluster().isEnabled(Feature.ELECTION_POLLS)) {
            return null;
        }
        long probeCount = link.probe();
        Long roundTripNanos = link.roundTripNanos();
        return roundTripNanos == null ? null : new Activity(link.readCount(), probeCount, roundTripNanos);
    }

    @Override
    public CompletionStage<Boolean> poll(NodeName voter, Candidacy candidacy) {
        return requests.request(voter, candidacy.encode(), TIMEOUT_NANOS)
                .thenApply(response -> response instanceof PeerResponse.Success success
                        && success.payload().get() == 1);
    }
}
