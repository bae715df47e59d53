package io.leveret.node.broker.auth;

/**
 * The connections and channels that count against limits.
 *
 * @param vhostConnections connections to a vhost
 * @param userConnections connections of a user
 * @param channels of a user, over all connections
 */
public record Usage(Count vhostConnections, Count userConnections, Count channels) {
    /** No connection and no channel. */
    public static final Usage NONE = new Usage(Count.ZERO, Count.ZERO, Count.ZERO);

    /**
     * Connections or channels in use.
     *
     * @param open those that are open
     * @param pending those that were requested and not decided yet
     */
    public record Count(int open, int pending) {
        public static final Count ZERO = new Count(0, 0);

        public Count plus(Count other) {
            return new Count(open + other.open, pending + other.pending);
        }
    }

    public Usage plus(Usage other) {
        return new Usage(
                vhostConnections.plus(other.vhostConnections),
                userConnections.plus(other.userConnections),
                channels.plus(other.channels));
    }
}
