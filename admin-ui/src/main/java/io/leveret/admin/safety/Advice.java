package io.leveret.admin.safety;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.SafetyReason;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Produces a one-sentence recommendation for a queue that is unavailable or would not survive a node failure. */
public final class Advice {
    private Advice() {}

    /** Returns the advice for a single queue. */
    public static String of(QueueSafety safety) {
        return of(safety, safety.reason());
    }

    /** Returns the advice for queues that are all unsafe for the given reason. */
    public static String of(SafetyReason reason, List<QueueSafety> queues) {
        QueueSafety first = queues.get(0);
        if (reason == SafetyReason.MESSAGES_AWAY) {
            return diskAdvice(nodesWithMissingMessages(queues));
        }
        return queues.size() == 1 && first.count() == 1 ? of(first, reason) : of(reason, first.cluster());
    }

    /** Returns the absent nodes that may hold messages which the current queue leaders lack. */
    public static List<String> nodesWithMissingMessages(List<QueueSafety> queues) {
        return queues.stream()
                .flatMap(queue -> queue.messagesOn().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static String of(QueueSafety safety, SafetyReason reason) {
        ReplicaView leader = safety.leader();
        String fallback = of(reason, safety.cluster());
        return switch (reason) {
            case NO_LEADER ->
                leader != null && Set.of(Effect.FAILS_OVER, Effect.NACKS).contains(safety.effectOfLosing(leader.node()))
                        ? "Wait a moment: a mirror in sync takes over."
                        : safety.cluster().down().stream()
                                .filter(node -> node.equals(safety.queue().leader()))
                                .findFirst()
                                .map(node -> "Start " + node + ".")
                                .orElse(fallback);
            case LEADER_BROKEN ->
                leader == null || leader.reason() == null ? fallback : "Its node says: " + leader.reason() + ".";
            case NO_POLICY ->
                safety.queue().policy() == null
                        ? "No policy matches. Mirror it with a policy."
                        : "Policy " + safety.queue().policy() + " does not mirror it. Add ha-mode there.";
            case MESSAGES_AWAY -> diskAdvice(safety.messagesOn());
            case MIRRORS_AWAY, NOT_SYNCHRONISED, SYNCING -> mirrorAdvice(safety);
            default -> fallback;
        };
    }

    /** Returns the general advice for a reason, independent of any particular queue. */
    public static String of(SafetyReason reason, ClusterState cluster) {
        return switch (reason) {
            case NO_LEADER -> nodeAdvice(cluster, "Wait for the nodes that have just started.");
            case LEADER_BROKEN -> "Read the cause in the log of the leader’s node.";
            case NO_MAJORITY, LEADER_PAUSED -> nodeAdvice(cluster, "Check the network between the nodes.");
            case TOO_FEW_IN_SYNC, NO_SPARE_COPY ->
                nodeAdvice(cluster, "Synchronise or add mirrors, or lower ha-min-in-sync.");
            case ALARM ->
                "Free memory or disk space on " + String.join(" and ", cluster.alarmed()) + ", or raise the limit.";
            case MESSAGES_AWAY -> diskAdvice(cluster.down());
            case MIRRORS_AWAY -> nodeAdvice(cluster, "Read the cause in the log of the mirror’s node.");
            case NOT_SYNCHRONISED -> "Synchronise them, or set ha-sync-mode to automatic.";
            case SYNCING -> "Stop no node until the mirrors are in sync.";
            case LEADER_UNREACHABLE, LINK_BROKEN -> linkAdvice(cluster);
            case MIRROR_SILENT, NODE_SILENT -> nodeAdvice(cluster, "Wait until the cluster records the node as down.");
            case NOT_REPORTED -> "Finish the upgrade of the nodes.";
            case NO_SPARE_NODE -> nodeAdvice(cluster, "Add a third node or a witness.");
            case ONE_ZONE ->
                nodeAdvice(
                        cluster,
                        "Synchronise a mirror in another zone. If there is none, add a node there, or change the policy.");
            case MAJORITY_IN_ZONE ->
                nodeAdvice(cluster, "Spread the nodes evenly over three zones. The third may have only a witness.");
            case QUORUM_IN_ZONE -> nodeAdvice(cluster, "Synchronise or add mirrors in further zones.");
            case NO_POLICY -> "Mirror them with a policy that has ha-mode. If a queue has a policy, add it there.";
            case NO_MIRROR -> "Ask for at least two replicas, on running nodes.";
            case ONE_NODE -> "Add nodes to host mirrors.";
            case TEMPORARY, MIRRORED -> "Nothing to do.";
        };
    }

    /** Returns the advice for absent nodes that may have messages which the leader lacks. */
    private static String diskAdvice(Collection<String> nodes) {
        return "Start " + String.join(" and ", nodes)
                + (nodes.size() == 1 ? ", and keep its disk." : ", and keep their disks.");
    }

    private static String linkAdvice(ClusterState cluster) {
        String pairs = cluster.brokenLinks().stream()
                .map(link -> link.node() + " and " + link.peer())
                .collect(Collectors.joining(", and between "));
        return "Repair the network between " + (pairs.isEmpty() ? "the nodes" : pairs) + ".";
    }

    private static String nodeAdvice(ClusterState cluster, String fallback) {
        if (!cluster.down().isEmpty()) {
            return "Start " + String.join(" and ", cluster.down()) + ".";
        }
        return cluster.paused().isEmpty()
                ? fallback
                : "Check the network and the disk of " + String.join(" and ", cluster.paused()) + ".";
    }

    private static String mirrorAdvice(QueueSafety safety) {
        for (ReplicaView mirror : safety.mirrors()) {
            String reason = mirror.reason();
            String node = mirror.node();
            switch (mirror.state()) {
                case ReplicaView.State.SYNCING:
                    return "Nothing to do: " + node + " is synchronising"
                            + (reason == null ? "." : "; " + reason + ".");
                case ReplicaView.State.PAUSED:
                    return "Synchronising " + node + " is paused" + (reason == null ? "." : ": " + reason + ".");
                case ReplicaView.State.LAGGING:
                    return node + " responds slowly" + (reason == null ? "." : ": " + reason + ".");
                case ReplicaView.State.NOT_SYNCHRONISED:
                    return safety.reason() == SafetyReason.SYNCING
                            ? "Wait for a mirror to be in sync."
                            : "Synchronise it: ha-sync-mode is manual, or its synchronisation was cancelled.";
                case ReplicaView.State.BROKEN:
                    return "The replica on " + node + " is broken" + (reason == null ? "." : ": " + reason + ".");
                case ReplicaView.State.DOWN:
                    return "Start " + node + "; only the difference is copied.";
                default:
                    break;
            }
        }
        return of(safety.reason(), safety.cluster());
    }
}
