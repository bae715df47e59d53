package io.leveret.node.server.coordination;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.raft.RatisMetadataStore;

/** Notifies the metadata store when a peer becomes reachable or its process exits. */
public record RaftPeerListener(RatisMetadataStore store) implements PeerListener {
    @Override
    public void onLinkUp(PeerLink link) {
        store.onNodeReachable(link.peer());
    }

    @Override
    public void onLinkResumed(PeerLink link) {
        store.onNodeReachable(link.peer());
    }

    @Override
    public void onPeerExited(PeerLink link) {
        store.onProcessExited(link.peer());
    }
}
