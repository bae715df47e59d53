package io.leveret.node.cluster.replication.core;

/**
 * A publishing channel as the leader of a queue sees it: its session, and the answers that are being gathered for it.
 */
final class OriginChannel {
    /** The value of {@code session} while none is open. */
    static final long NO_SESSION = -1;

    final ChannelKey key;
    /** For dead letters: the incarnation of their source, and the epoch of its leader. Else 0. */
    long source;

    long sourceEpoch;
    /** The session that is open. */
    long session;
    /** The number of the last publish of the session. */
    long lastReceivedNumber;
    /** Answers gathered into one: numbers from..to, when {@code to} is not 0. */
    long confirmRangeStart;

    long confirmRangeEnd;

    OriginChannel(ChannelKey key) {
        this.key = key;
    }
}
