package io.leveret.node.server.coordination;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.control.spi.PeerLinkStatus;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Periodically checks this node's connections to its peers. A connection counts as broken only while both nodes are
 * live, so a restart raises no alarm. Recording one end of a broken link as down would delete a live node's exclusive
 * queues, so {@link PartitionHealer} moves leaders instead. Runs until the executor stops.
 * Reads are thread-safe. Holds one entry per node.
 */
public final class LinkMonitor implements PeerLinkStatus {
    /** Samples without a connection to a majority before that is reported. Outlasts a brief connection reset. */
    private static final int MAJORITY_GRACE_SAMPLES = 3;

    private final MetadataStore store;
    private final Supplier<Set<NodeName>> voters;
    private final PeerTransport transport;
    private final Predicate<Set<NodeName>> usesLeadersOn;
    private final SerialExecutor executor;
    private Map<Peer, LinkHistory> histories = Map.of();
    private volatile Set<NodeName> broken = Set.of();
    private volatile int minoritySamples;

    private record Peer(NodeName name, long boot) {}

    private LinkMonitor(
            MetadataStore store,
            Supplier<Set<NodeName>> voters,
            PeerTransport transport,
            Predicate<Set<NodeName>> usesLeadersOn,
            SerialExecutor executor) {
        this.store = store;
        this.voters = voters;
        this.transport = transport;
        this.usesLeadersOn = usesLeadersOn;
        this.executor = executor;
    }

    /** @param usesLeadersOn whether a local client uses a queue that one of the given nodes leads */
    public static LinkMonitor start(
            MetadataStore store,
            Supplier<Set<NodeName>> voters,
            PeerTransport transport,
            Predicate<Set<NodeName>> usesLeadersOn,
            SerialExecutor executor) {
        LinkMonitor monitor = new LinkMonitor(store, voters, transport, usesLeadersOn, executor);
        executor.execute(monitor::sample);
        return monitor;
    }

    private void sample() {
        executor.schedule(this::sample, TimeUnit.MILLISECONDS.toNanos(LinkHistory.SAMPLE_MILLIS));
        // Without a majority, the local cluster metadata is stale, so it does not show which nodes are live.
        boolean isPaused = !store.hasMajority();
        if (isPaused) {
            minoritySamples = MAJORITY_GRACE_SAMPLES;
        } else {
            minoritySamples = isConnectedToMajority() ? 0 : Math.min(minoritySamples + 1, MAJORITY_GRACE_SAMPLES);
        }
        ClusterImage image = store.cluster();
        ClusterNode self = image.node(store.localNode());
        boolean isLive = !isPaused && self != null && self.isLive() && self.boot() == store.boot();
        histories = isLive ? sampleLivePeers(image) : Map.of();
        broken = histories.entrySet().stream()
                .filter(entry -> entry.getValue().isBroken())
                .map(entry -> entry.getKey().name())
                .collect(Collectors.toUnmodifiableSet());
    }

    private Map<Peer, LinkHistory> sampleLivePeers(ClusterImage image) {
        Map<Peer, LinkHistory> next = new HashMap<>();
        for (ClusterNode node : image.nodes().values()) {
            if (node.isLive() && !node.name().equals(store.localNode())) {
                Peer peer = new Peer(node.name(), node.boot());
                LinkHistory history = next.computeIfAbsent(peer, key -> histories.getOrDefault(key, new LinkHistory()));
                history.record(isConnected(node.name()));
            }
        }
        return next;
    }

    private boolean isConnectedToMajority() {
        Set<NodeName> currentVoters = voters.get();
        long connected = currentVoters.stream()
                .filter(node -> node.equals(store.localNode()) || isConnected(node))
                .count();
        return connected >= Majority.of(currentVoters.size());
    }

    @Override
    public boolean isConnected(NodeName peer) {
        return transport.isConnected(peer);
    }

    @Override
    public Set<NodeName> brokenPeers() {
        return broken;
    }

    @Override
    public boolean reachesMajority() {
        return minoritySamples < MAJORITY_GRACE_SAMPLES || isConnectedToMajority();
    }

    @Override
    public boolean hasAffectedClients() {
        Set<NodeName> peers = broken;
        return !peers.isEmpty() && usesLeadersOn.test(peers);
    }
}
