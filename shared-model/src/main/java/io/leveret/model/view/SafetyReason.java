package io.leveret.model.view;

import java.util.Locale;

/**
 * Why a queue has its verdict. Queues with the same reason need the same step. The worst comes first. Nodes derive the reason
 * from the metadata and the state of their links. The admin adds those marked <em>observed</em>.
 */
public enum SafetyReason {
    NO_LEADER(Verdict.DOWN),
    LEADER_BROKEN(Verdict.DOWN),
    NO_MAJORITY(Verdict.PAUSED),
    /** Observed. */
    LEADER_PAUSED(Verdict.PAUSED),
    TOO_FEW_IN_SYNC(Verdict.BLOCKED),
    /** Observed. */
    ALARM(Verdict.BLOCKED),
    /** The leader's link to another data node is broken, so the clients of that node cannot use the queue. */
    LEADER_UNREACHABLE(Verdict.BLOCKED),
    MESSAGES_AWAY(Verdict.INCOMPLETE),
    MIRRORS_AWAY(Verdict.AT_RISK),
    NOT_SYNCHRONISED(Verdict.AT_RISK),
    SYNCING(Verdict.AT_RISK),
    /** The node of a mirror does not respond, and is not yet recorded as down. */
    MIRROR_SILENT(Verdict.AT_RISK),
    /** Two running nodes cannot reach each other. */
    LINK_BROKEN(Verdict.AT_RISK),
    NO_SPARE_NODE(Verdict.AT_RISK),
    NO_SPARE_COPY(Verdict.AT_RISK),
    /** All replicas that are in sync share a zone. */
    ONE_ZONE(Verdict.AT_RISK),
    /** Without one of the zones, the running nodes would be no majority. */
    MAJORITY_IN_ZONE(Verdict.AT_RISK),
    /** Without one of the zones, the queue would have too few replicas in sync for a publish. */
    QUORUM_IN_ZONE(Verdict.AT_RISK),
    NO_POLICY(Verdict.ONE_COPY),
    NO_MIRROR(Verdict.ONE_COPY),
    ONE_NODE(Verdict.ONE_COPY),
    /** Observed. */
    NOT_REPORTED(Verdict.UNKNOWN),
    /** A node without a mirror of the queue does not respond, and is not yet recorded as down. */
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

    /** Its name in JSON and URLs. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
