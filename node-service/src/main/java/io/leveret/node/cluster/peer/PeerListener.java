package io.leveret.node.cluster.peer;

/** Is told when links come up and end. Called on the executor of the link; {@link #refused} and {@link #processEnded} on
 * any executor. */
public interface PeerListener {
    /** A link is authenticated. Called before any frame of the link arrives. */
    default void linkUp(PeerLink link) {}

    /** The link has ended. No frame of it follows. */
    default void linkDown(PeerLink link) {}

    /** The connection of the link broke. The link waits for the next one, and what it carries goes on then. */
    default void interrupted(PeerLink link) {}

    /** The link goes on over a new connection, after {@link #interrupted}. */
    default void resumed(PeerLink link) {}

    /**
     * The process at the other end of the interrupted link has ended: its port refuses connections. {@link #linkDown}
     * follows. Not called for each process that ends, because its machine may have ended, too. On any executor.
     */
    default void processEnded(PeerLink link) {}

    /** The link has credit for frames of this class again. */
    default void writable(PeerLink link, TrafficClass trafficClass) {}

    /**
     * A connection was refused: the secret or the link format differs, or a node name is wrong.
     *
     * @param peer the node name of the other side, or its address when the name is not known
     */
    default void refused(String peer, PeerRefusal reason) {}
}
