package io.leveret.node.server.coordination;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.raft.RatisMetadataStore;

/** Tells the metadata which nodes can be reached, and which have ended. */
public record RaftPeerListener(RatisMetadataStore store) implements PeerListener {
    @Override
    public void linkUp(PeerLink link) {
        store.reachableAgain(link.peer());
    }

    @Override
    public void resumed(PeerLink link) {
        store.reachableAgain(link.peer());
    }

    @Override
    public void processEnded(PeerLink link) {
        store.processEnded(link.peer());
    }
}
