package io.leveret.node;

import io.leveret.node.cluster.metadata.RatisMetadataStore;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;

/** Tells the metadata which nodes can be reached, and which have ended. */
record PeersUp(RatisMetadataStore store) implements PeerListener {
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
