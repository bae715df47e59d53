package io.leveret.admin.web.page;

import io.leveret.admin.safety.Advice;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.Verdict;
import java.util.List;
import java.util.Objects;

/** The labels and colours for queue safety ratings, such as "Safe" or "At risk", shared by all pages. */
public final class Verdicts {
    private Verdicts() {}

    /** Returns the label for a queue's safety rating. Red means that clients are currently affected. */
    public static Pill pill(Verdict verdict) {
        return switch (verdict) {
            case DOWN -> Pill.of("bad", "Down");
            case PAUSED -> Pill.of("bad", "Node paused");
            case BLOCKED -> Pill.of("bad", "Blocked");
            case INCOMPLETE -> Pill.of("bad", "Incomplete");
            case AT_RISK -> Pill.of("warn", "At risk");
            case ONE_COPY -> Pill.of("warn", "One copy");
            case UNKNOWN -> Pill.of("warn", "Unknown");
            case TEMPORARY -> Pill.of("", "Temporary");
            case SAFE -> Pill.of("ok", "Safe");
        };
    }

    /** Returns the CSS class of a table row, or an empty string. */
    public static String rowClass(Verdict verdict) {
        return verdict.isOutage() ? "lost" : verdict.isFine() ? "" : "risk";
    }

    /** Returns a phrase that completes "3 queues have" or "This queue has". */
    public static String finding(SafetyReason reason, List<QueueSafety> queues) {
        return switch (reason) {
            case NO_LEADER -> "no leader";
            case LEADER_BROKEN -> "a broken leader";
            case NO_MAJORITY -> "stopped, because the cluster has no majority";
            case LEADER_PAUSED -> "a leader on a paused node";
            case TOO_FEW_IN_SYNC -> "too few in-sync replicas, so publishes are nacked";
            case ALARM -> "stopped taking publishes, because of an alarm";
            case LEADER_UNREACHABLE -> "a leader that the clients of another node cannot reach";
            case MESSAGES_AWAY -> describeMissing(queues);
            case MIRRORS_AWAY -> "no working mirror";
            case NOT_SYNCHRONISED -> "no synchronised mirror";
            case SYNCING -> "no mirror in sync yet";
            case MIRROR_SILENT -> "a mirror on a node that does not respond";
            case LINK_BROKEN ->
                "a mirror in sync, but a failover may be impossible while a link between nodes is broken";
            case NODE_SILENT -> "no verdict, because a node does not respond";
            case NOT_REPORTED -> "no verdict, because the node that responded runs an earlier release";
            case NO_SPARE_NODE -> "a mirror in sync, but the loss of one more node would pause the cluster";
            case NO_SPARE_COPY -> "a mirror in sync, but with one replica less publishes would be nacked";
            case ONE_ZONE -> "all synchronised copies in one zone";
            case MAJORITY_IN_ZONE -> "a mirror in sync, but the loss of one zone would pause the cluster";
            case QUORUM_IN_ZONE -> "a mirror in sync, but after the loss of one zone publishes would be nacked";
            case NO_POLICY -> "no mirroring policy";
            case NO_MIRROR -> "settings for mirroring that give no mirror";
            case ONE_NODE -> "no second node for a mirror";
            case TEMPORARY -> "no need of a mirror: exclusive and reply queues end with their clients";
            case MIRRORED -> "a mirror in sync";
        };
    }

    /** Returns a phrase such as "about 120 older messages only on rabbit1@localhost". */
    private static String describeMissing(List<QueueSafety> queues) {
        long known = queues.stream()
                .mapToLong(queue -> Objects.requireNonNullElse(queue.missingMessages(), 0L) * queue.count())
                .sum();
        String nodes = String.join(" and ", Advice.nodesWithMissingMessages(queues));
        if (known == 0) {
            return "an unknown number of older messages on " + nodes;
        }
        return (queues.stream().anyMatch(queue -> queue.missingMessages() == null) ? "at least " : "about ")
                + Formats.count(known, "older message") + " only on " + nodes;
    }
}
