package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.EvictionRules;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.core.MirrorNodes;
import io.leveret.node.cluster.replication.flow.PeerBacklogTracker;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives {@code MirrorEviction} access to the peer links and the cluster metadata. Thread-safe. */
record MirrorLinks(
        MetadataStore store,
        IntFunction<@Nullable NodeName> nodeNames,
        IntFunction<@Nullable PeerLink> links,
        PeerBacklogTracker peerBacklog,
        LeaderTotals totals)
        implements MirrorNodes {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorLinks.class);

    @Override
    public @Nullable LinkSample probe(int node) {
        PeerLink link = links.apply(node);
        if (link == null || !store.cluster().isEnabled(Feature.EARLY_FAILOVER)) {
            return null;
        }
        long probeCount = link.probe();
        Long roundTripNanos = link.roundTripNanos();
        return roundTripNanos == null
                ? null
                : new LinkSample(
                        link.peerBoot(), link.readCount(), probeCount, roundTripNanos, peerBacklog.isBusy(node));
    }

    @Override
    public long backlogNanos(int node) {
        return peerBacklog.backlogNanos(node);
    }

    @Override
    public long linkBacklogNanos(int node) {
        PeerLink link = links.apply(node);
        return link == null ? 0 : PeerBacklogTracker.drainNanos(link.unacknowledgedBytes());
    }

    @Override
    public boolean sharesZone(int node) {
        NodeName name = nodeNames.apply(node);
        return name != null && !EvictionRules.spansZones(store.cluster(), List.of(store.localNode(), name));
    }

    @Override
    public void proposeEviction(int node, long boot, boolean isSilent) {
        PeerLink link = links.apply(node);
        if (link == null) {
            return;
        }
        NodeName name = link.peer();
        ClusterCommand.Evict command = new ClusterCommand.Evict(name, boot, store.localNode());
        if (EvictionRules.breaksZoneRedundancy(store.cluster(), command)) {
            return;
        }
        if (isSilent) {
            store.onNodeSilent(name); // a silent Raft leader cannot commit its own eviction
        }
        String cause = isSilent ? "does not respond" : "stores messages too slowly";
        totals.setEvictionCause(name, cause);
        store.propose(command).thenAccept(outcome -> {
            if (!outcome.isRefused()) {
                totals.recordEviction(name);
                LOG.warn(
                        "evicted the mirrors on node {}, which lag behind the other replicas because the node {}."
                                + " Confirms do not wait for them until they have caught up",
                        name,
                        cause);
            }
        });
    }
}
