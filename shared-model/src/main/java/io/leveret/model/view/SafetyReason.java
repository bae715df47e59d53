package io.leveret.model.view;

import java.util.Locale;

/**
 * The reason for a queue's verdict, ordered from worst to best. Queues with the same reason need the same remedy. Nodes
 * derive the reason from the metadata and the state of their links, except where the admin determines it.
 */
public enum SafetyReason {
    NO_LEADER(Verdict.DOWN),
    LEADER_BROKEN(Verdict.DOWN),
    NO_MAJORITY(Verdict.PAUSED),
    /** The leader's node is paused. Determined by the admin. */
    LEADER_PAUSED(Verdict.PAUSED),
    TOO_FEW_IN_SYNC(Verdict.BLOCKED),
    /** A resource alarm blocks publishers. Determined by the admin. */
    ALARM(Verdict.BLOCKED),
    /** The leader's link to another data node is broken, so the clients of that node cannot use the queue. */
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
    /** No verdict that this release supports was reported. Determined by the admin. */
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
