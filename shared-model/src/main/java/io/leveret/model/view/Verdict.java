package io.leveret.model.view;

import java.util.Locale;

/** How safe a queue is against the loss of any node, ordered from worst to best. */
public enum Verdict {
    /** The queue currently has no leader. */
    DOWN,
    /** The cluster or the leader's node is currently not serving clients. */
    PAUSED,
    /** The queue delivers messages, but currently confirms no publishes. */
    BLOCKED,
    /** The queue is available, but some older messages may exist only on a node that is offline. */
    INCOMPLETE,
    /** The queue has mirrors, but the loss of a node or a zone would lose messages or make it unavailable. */
    AT_RISK,
    /** The queue has no mirror. */
    ONE_COPY,
    /** The queue's safety is unknown, for example because the node runs an older release that does not report it. */
    UNKNOWN,
    /** The queue does not outlive its client, so it needs no mirror. */
    TEMPORARY,
    /** The queue survives the loss of any one node or zone without losing a message. */
    SAFE;

    /** Returns whether clients are already affected, rather than merely at risk. */
    public boolean isOutage() {
        return compareTo(INCOMPLETE) <= 0;
    }

    /** Returns whether no operator action is needed. */
    public boolean isFine() {
        return compareTo(TEMPORARY) >= 0;
    }

    /** Returns the name used in JSON and URLs. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
