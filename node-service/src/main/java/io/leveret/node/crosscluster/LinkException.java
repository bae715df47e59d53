package io.leveret.node.crosscluster;

import java.io.IOException;

/** Thrown when a step of a replication link fails. The message is meant for operators, and contains no password. */
public final class LinkException extends IOException {
    private final boolean isUnreachable;

    LinkException(String reason) {
        this(reason, false);
    }

    LinkException(String reason, boolean isUnreachable) {
        super(reason);
        this.isUnreachable = isUnreachable;
    }

    /** Whether the remote cluster did not respond at all. */
    boolean isUnreachable() {
        return isUnreachable;
    }
}
