package io.leveret.node.broker.auth;

/**
 * The numbers of connections and channels that count towards limits.
 *
 * @param vhostConnections the connections to a vhost
 * @param userConnections the connections of a user
 * @param channels the channels of a user, across all connections
 */
public record Usage(Count vhostConnections, Count userConnections, Count channels) {
    public static final Usage NONE = new Usage(Count.ZERO, Count.ZERO, Count.ZERO);

    /**
     * A count of connections or channels.
     *
     * @param open the number that are open
     * @param pending the number that have been requested, but not yet admitted or refused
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
