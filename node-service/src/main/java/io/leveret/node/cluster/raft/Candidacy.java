package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.nio.ByteBuffer;

/**
 * A node's offer to replace the leader of a term, with the last entry of its log. A node that is not a voter offers an
 * empty log, so that a voter stands in its place.
 */
public record Candidacy(NodeName node, long term, long lastTerm, long lastIndex) {
    public static Candidacy decode(NodeName sender, ByteBuffer in) {
        return new Candidacy(sender, in.getLong(), in.getLong(), in.getLong());
    }

    public ByteBuffer encode() {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(term)
                .putLong(lastTerm)
                .putLong(lastIndex)
                .flip();
    }

    boolean hasLaterLogThan(Candidacy other) {
        return lastTerm != other.lastTerm ? lastTerm > other.lastTerm : lastIndex > other.lastIndex;
    }

    /** The later log wins, and then the lower name. */
    boolean outranks(Candidacy other) {
        return hasLaterLogThan(other) || (!other.hasLaterLogThan(this) && node.compareTo(other.node) < 0);
    }
}
