package io.leveret.node.broker.auth;

/** Current usage for enforcing limits: a vhost's connections, and a user's connections and channels. */
public record Usage(Count vhostConnections, Count userConnections, Count channels) {
    public static final Usage NONE = new Usage(Count.ZERO, Count.ZERO, Count.ZERO);

    /** A count of connections or channels. Pending ones have been requested, but not yet admitted or refused. */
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
