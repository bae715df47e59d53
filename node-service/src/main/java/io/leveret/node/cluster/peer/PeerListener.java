package io.leveret.node.cluster.peer;

/**
 * Listener for link events. Called on the link's executor, except that {@link #onConnectionRefused} and
 * {@link #onPeerExited} may be called on any executor.
 */
public interface PeerListener {
    /** Called when a link has been authenticated, before any of its frames are delivered. */
    default void onLinkUp(PeerLink link) {}

    /** Called when the link closes. No more of its frames are delivered. */
    default void onLinkDown(PeerLink link) {}

    /** Called when the link's connection breaks. The link stays open, and resumes with the next connection. */
    default void onLinkInterrupted(PeerLink link) {}

    /** Called when the link resumes over a new connection, after {@link #onLinkInterrupted}. */
    default void onLinkResumed(PeerLink link) {}

    /**
     * Called when an interrupted link's peer process has exited, so that its port refuses connections.
     * {@link #onLinkDown} follows. Not called for every exit, because the host may have gone down too. May be called on
     * any executor.
     */
    default void onPeerExited(PeerLink link) {}

    /** Called when the link becomes writable again for the traffic class, or a {@link Reserve} was refilled. */
    default void onWritable(PeerLink link, TrafficClass trafficClass) {}

    /**
     * Called when a connection is refused, because the secret or protocol version differs, or a node name is wrong. The
     * peer is given by its node name, or by its address if the name is unknown.
     */
    default void onConnectionRefused(String peer, PeerRefusal reason) {}
}
