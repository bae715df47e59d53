package io.leveret.model.view;

import java.util.Locale;

/** The safety of a queue, whichever node is lost. The worst comes first. */
public enum Verdict {
    /** The queue has no leader now. */
    DOWN,
    /** The cluster, or the node of the leader, serves nobody now. */
    PAUSED,
    /** The queue delivers, but confirms no publish now. */
    BLOCKED,
    /** The queue works, but older messages may be only on an absent node. */
    INCOMPLETE,
    /** The queue has mirrors, but the loss of a node or a zone costs messages or makes it unavailable. */
    AT_RISK,
    /** The queue has no mirror. */
    ONE_COPY,
    /** The node that responded runs a release that gives no verdict. */
    UNKNOWN,
    /** The queue ends with its client anyway, so it needs no mirror. */
    TEMPORARY,
    /** The queue survives the loss of any one node or zone without losing a message. */
    SAFE;

    /** Whether clients suffer now, and not only after a further loss. */
    public boolean isOutage() {
        return compareTo(INCOMPLETE) <= 0;
    }

    /** Whether an operator has nothing to do. */
    public boolean isFine() {
        return compareTo(TEMPORARY) >= 0;
    }

    /** Its name in JSON and URLs. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
