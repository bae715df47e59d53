package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.EvictionRules;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.core.MirrorNodes;
import io.leveret.node.cluster.replication.flow.PeerBacklogTracker;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the eviction of mirrors to the links and the metadata. Any thread. */
record MirrorLinks(
        MetadataStore store,
        IntFunction<@Nullable NodeName> names,
        IntFunction<@Nullable PeerLink> links,
        PeerBacklogTracker unanswered,
        LeaderTotals totals)
        implements MirrorNodes {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorLinks.class);

    @Override
    public @Nullable LinkSample probe(int node) {
        PeerLink link = links.apply(node);
        if (link == null || !new FeatureFlags(store.cluster()).isEnabled(Feature.EARLY_FAILOVER)) {
            return null;
        }
        long turns = link.probe();
        Long roundTrip = link.roundTripNanos();
        return roundTrip == null
                ? null
                : new LinkSample(link.peerBoot(), link.reads(), turns, roundTrip, unanswered.isBusy(node));
    }

    @Override
    public long backlogNanos(int node) {
        return unanswered.backlogNanos(node);
    }

    @Override
    public long linkBacklogNanos(int node) {
        PeerLink link = links.apply(node);
        return link == null ? 0 : PeerBacklogTracker.drainNanos(link.unacknowledgedBytes());
    }

    @Override
    public boolean sharesZone(int node) {
        NodeName name = names.apply(node);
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
        if (EvictionRules.endangersZones(store.cluster(), command)) {
            return;
        }
        store.propose(command).thenAccept(outcome -> {
            if (!outcome.isRefused()) {
                totals.countEviction(name);
                LOG.warn(
                        "evicted the mirrors on node {}, which lag behind the other replicas because the node {}."
                                + " Confirms do not wait for them until they have caught up",
                        name,
                        isSilent ? "does not respond" : "stores messages too slowly");
            }
        });
    }
}
