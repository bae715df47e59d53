package io.leveret.node.crosscluster;

import java.io.IOException;

/** A step of a replication link has failed. The message is for an operator, and has no password. */
public final class LinkException extends IOException {
    private final boolean isUnreachable;

    LinkException(String reason) {
        this(reason, false);
    }

    LinkException(String reason, boolean isUnreachable) {
        super(reason);
        this.isUnreachable = isUnreachable;
    }

    /** Whether the other cluster has given no answer at all. */
    boolean isUnreachable() {
        return isUnreachable;
    }
}
