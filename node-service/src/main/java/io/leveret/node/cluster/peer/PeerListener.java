package io.leveret.node.cluster.peer;

/** Is told when links come up and end. Called on the executor of the link; {@link #onConnectionRefused} and {@link #onPeerExited} on
 * any executor. */
public interface PeerListener {
    /** A link is authenticated. Called before any frame of the link arrives. */
    default void onLinkUp(PeerLink link) {}

    /** The link has ended. No frame of it follows. */
    default void onLinkDown(PeerLink link) {}

    /** The connection of the link broke. The link waits for the next one, and what it carries goes on then. */
    default void onLinkInterrupted(PeerLink link) {}

    /** The link goes on over a new connection, after {@link #onLinkInterrupted}. */
    default void onLinkResumed(PeerLink link) {}

    /**
     * The process at the other end of the interrupted link has ended: its port refuses connections. {@link #onLinkDown}
     * follows. Not called for each process that ends, because its machine may have ended, too. On any executor.
     */
    default void onPeerExited(PeerLink link) {}

    /** The link has credit for frames of this class again. */
    default void onWritable(PeerLink link, TrafficClass trafficClass) {}

    /**
     * A connection was refused: the secret or the link format differs, or a node name is wrong.
     *
     * @param peer the node name of the other side, or its address when the name is not known
     */
    default void onConnectionRefused(String peer, PeerRefusal reason) {}
}
