package io.leveret.model;

import java.util.List;

/**
 * Determines whether a cluster keeps its majority if one more node fails, and how to restore that. A member that is
 * down counts towards the majority until it is forgotten. Deterministic.
 *
 * @param voters the number of members that count towards the majority
 * @param serving how many of them are serving
 * @param down the names of those that are down
 */
public record FailureTolerance(int voters, int serving, List<String> down) {
    /** Whether the majority survives the loss of one more node. */
    public boolean hasSpareNode() {
        return serving > Majority.of(voters);
    }

    /** Whether the cluster has a majority, but members that are down have left it without a spare node. */
    public boolean isUsedUp() {
        return !down.isEmpty() && serving == Majority.of(voters);
    }

    /** Describes a tolerance that {@link #isUsedUp}. */
    public String warning() {
        return "One more failure stops the cluster: it needs " + Majority.of(voters) + " of its " + voters
                + " members, and " + String.join(", ", down) + (down.size() == 1 ? " is" : " are") + " down.";
    }

    /** Whether the cluster would still have no spare node after the members that are down were forgotten. */
    public boolean needsNewNode() {
        return serving <= Majority.of(voters - down.size());
    }

    /** Says how to restore the tolerance. The {@link #commands} complete the last sentence. */
    public String advice() {
        return (down.size() == 1 ? "Start it. If it is" : "Start them. If they are") + " permanently lost, "
                + (needsNewNode() ? "add a node and run:" : "run:");
    }

    public List<String> commands() {
        return down.stream()
                .map(node -> "leveretctl forget_cluster_node " + node)
                .toList();
    }
}
