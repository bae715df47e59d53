package io.leveret.node.cluster.replication.core;

/** The leader's state for one publishing channel: its session, and the confirms being coalesced for it. */
final class OriginChannel {
    /** The value of {@code session} while none is open. */
    static final long NO_SESSION = -1;

    final ChannelKey key;
    /** For dead letters, the source queue's incarnation and its leader's epoch; otherwise 0. */
    long source;

    long sourceEpoch;
    /** The number of the open session. */
    long session;
    /** The number of the last publish received in the session. */
    long lastNumber;
    /** In an ordered channel, the number of the last publish that was refused in the session, or 0. */
    long lastRefusedNumber;
    /** The range of publish numbers being coalesced into one confirm. Empty while {@code confirmTo} is 0. */
    long confirmFrom;

    long confirmTo;

    OriginChannel(ChannelKey key) {
        this.key = key;
    }
}
