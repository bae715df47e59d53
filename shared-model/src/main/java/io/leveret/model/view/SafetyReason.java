package io.leveret.model.view;

import java.util.Locale;

/**
 * The reason for a queue's safety rating ({@link Verdict}), ordered from worst to best. Each reason has its own remedy.
 * Nodes derive it from the cluster metadata and their connectivity, but a few are set by the admin server.
 */
public enum SafetyReason {
    NO_LEADER(Verdict.DOWN),
    LEADER_BROKEN(Verdict.DOWN),
    NO_MAJORITY(Verdict.PAUSED),
    /** The node of the queue's leader is paused. Set by the admin server. */
    LEADER_PAUSED(Verdict.PAUSED),
    TOO_FEW_IN_SYNC(Verdict.BLOCKED),
    /** A resource alarm blocks publishers. Set by the admin server. */
    ALARM(Verdict.BLOCKED),
    /** The queue's leader is unreachable from another broker node, so that node's clients cannot use the queue. */
    LEADER_UNREACHABLE(Verdict.BLOCKED),
    MESSAGES_AWAY(Verdict.INCOMPLETE),
    MIRRORS_AWAY(Verdict.AT_RISK),
    NOT_SYNCHRONISED(Verdict.AT_RISK),
    SYNCING(Verdict.AT_RISK),
    /** A mirror's node is not responding, but is not yet recorded as down. */
    MIRROR_SILENT(Verdict.AT_RISK),
    /** Two running nodes cannot reach each other. */
    LINK_BROKEN(Verdict.AT_RISK),
    NO_SPARE_NODE(Verdict.AT_RISK),
    NO_SPARE_COPY(Verdict.AT_RISK),
    /** All in-sync replicas are in the same zone. */
    ONE_ZONE(Verdict.AT_RISK),
    /** Losing one zone would leave the running nodes without a majority. */
    MAJORITY_IN_ZONE(Verdict.AT_RISK),
    /** Losing one zone would leave the queue with too few in-sync replicas to accept publishes. */
    QUORUM_IN_ZONE(Verdict.AT_RISK),
    NO_POLICY(Verdict.ONE_COPY),
    NO_MIRROR(Verdict.ONE_COPY),
    ONE_NODE(Verdict.ONE_COPY),
    /** The node reported no reason, or one that this release does not recognise. Set by the admin server. */
    NOT_REPORTED(Verdict.UNKNOWN),
    /** A node without a mirror of the queue is not responding, but is not yet recorded as down. */
    NODE_SILENT(Verdict.UNKNOWN),
    TEMPORARY(Verdict.TEMPORARY),
    MIRRORED(Verdict.SAFE);

    private final Verdict verdict;

    SafetyReason(Verdict verdict) {
        this.verdict = verdict;
    }

    public Verdict verdict() {
        return verdict;
    }

    /** Returns the name used in JSON and URLs. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
