package io.leveret.model.problem;

import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.SafetyReason;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Explains each reason for a queue's safety verdict, and says what to do about it, given the state of the nodes.
 *
 * @param down the nodes that are down, or do not respond
 * @param paused the nodes that run, but serve no clients
 * @param alarmed the nodes with a memory or disk alarm
 */
public record SafetyAdvice(List<String> down, List<String> paused, List<String> alarmed, List<BrokenLink> links) {

    /** Returns a phrase that completes "3 queues have" or "This queue has". */
    public static String finding(SafetyReason reason) {
        return switch (reason) {
            case NO_LEADER -> "no leader";
            case LEADER_BROKEN -> "a broken leader";
            case NO_MAJORITY -> "stopped, because the cluster has no majority";
            case LEADER_PAUSED -> "a leader on a paused node";
            case TOO_FEW_IN_SYNC -> "too few in-sync replicas, so publishes are nacked";
            case ALARM -> "stopped taking publishes, because of an alarm";
            case LEADER_UNREACHABLE -> "a leader that the clients of another node cannot reach";
            case MESSAGES_AWAY -> "older messages that may exist only on an absent node";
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

    /** Returns one or two sentences that say what to do for a queue with this reason. */
    public String nextStep(SafetyReason reason) {
        return switch (reason) {
            case NO_LEADER -> forNodesOr("Wait for the nodes that have just started.");
            case LEADER_BROKEN -> "Read the cause in the log of the leader’s node.";
            case NO_MAJORITY, LEADER_PAUSED -> forNodesOr("Check the network between the nodes.");
            case TOO_FEW_IN_SYNC, NO_SPARE_COPY -> forNodesOr("Synchronise or add mirrors, or lower ha-min-in-sync.");
            case ALARM -> "Free memory or disk space on " + String.join(" and ", alarmed) + ", or raise the limit.";
            case MESSAGES_AWAY -> forMessagesOn(down);
            case MIRRORS_AWAY -> forNodesOr("Read the cause in the log of the mirror’s node.");
            case NOT_SYNCHRONISED -> "Synchronise the mirrors, or set ha-sync-mode to automatic.";
            case SYNCING -> "Stop no node until the mirrors are in sync.";
            case LEADER_UNREACHABLE, LINK_BROKEN -> forLinks();
            case MIRROR_SILENT, NODE_SILENT -> forNodesOr("Wait until the cluster records the node as down.");
            case NOT_REPORTED -> "Finish the upgrade of the nodes.";
            case NO_SPARE_NODE -> forNodesOr(ProblemKind.NO_SPARE_NODE.nextStep());
            case ONE_ZONE ->
                forNodesOr(
                        "Synchronise a mirror in another zone. If there is none, add a node there, or change the policy.");
            case MAJORITY_IN_ZONE ->
                forNodesOr("Spread the nodes evenly over three zones. The third may have only a witness.");
            case QUORUM_IN_ZONE -> forNodesOr("Synchronise or add mirrors in further zones.");
            case NO_POLICY -> ProblemKind.QUEUE_NOT_MIRRORED.nextStep();
            case NO_MIRROR -> "Ask for at least two replicas, on running nodes.";
            case ONE_NODE -> "Add nodes to host mirrors.";
            case TEMPORARY, MIRRORED -> "Nothing to do.";
        };
    }

    /** Returns the next step for absent nodes that may have messages which a queue's leader lacks. */
    public static String forMessagesOn(Collection<String> nodes) {
        return "Start " + String.join(" and ", nodes)
                + (nodes.size() == 1 ? ", and keep its disk." : ", and keep their disks.");
    }

    private String forLinks() {
        String pairs = links.stream()
                .map(link -> link.node() + " and " + link.peer())
                .collect(Collectors.joining(", and between "));
        return "Repair the network between " + (pairs.isEmpty() ? "the nodes" : pairs) + ".";
    }

    private String forNodesOr(String fallback) {
        if (!down.isEmpty()) {
            return "Start " + String.join(" and ", down) + ".";
        }
        return paused.isEmpty() ? fallback : "Check the network and the disk of " + String.join(" and ", paused) + ".";
    }
}
