package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerTransport;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Closes the link to a node once the cluster has agreed that the node is gone. This also ends the consumers, mirror
 * sessions and requests on the link. A broken connection alone does not close the link, because the node may still be
 * alive. Thread-safe.
 */
final class DepartedNodeDisconnector implements MetadataListener, PeerListener {
    private final MetadataStore store;
    private final PeerTransport transport;

    private DepartedNodeDisconnector(MetadataStore store, PeerTransport transport) {
        this.store = store;
        this.transport = transport;
    }

    static void register(MetadataStore store, PeerTransport transport) {
        DepartedNodeDisconnector disconnector = new DepartedNodeDisconnector(store, transport);
        store.addListener(disconnector);
        transport.addListener(disconnector);
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        Set<NodeName> nodes = delta.isReload() ? image.nodes().keySet() : delta.nodes();
        for (NodeName node : nodes) {
            PeerLink link = transport.link(node);
            if (link != null && hasLeft(image.node(node), link)) {
                link.close("the cluster has marked the peer as down");
            }
        }
    }

    /** Whether the linked process is down, replaced or removed. False if it is too new to be in the metadata. */
    private static boolean hasLeft(@Nullable ClusterNode node, PeerLink link) {
        return node == null || node.boot() > link.peerBoot() || (node.boot() == link.peerBoot() && !node.isLive());
    }

    /** Closes the link if the peer is not marked as up, because no metadata change will report its departure. */
    @Override
    public void onLinkInterrupted(PeerLink link) {
        ClusterNode node = store.cluster().node(link.peer());
        if (node == null || !node.isLive() || node.boot() != link.peerBoot()) {
            link.close("the peer is not an active cluster member");
        }
    }
}
