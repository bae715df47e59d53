package io.leveret.model.view;

/**
 * Counts of one kind of bridge ({@code shovel}, {@code federation} or {@code migration}) on a node or in the cluster. A
 * bridge is down if its last attempt failed, and blocked if it runs but its target accepts no messages.
 */
public record BridgeSummary(String kind, int total, int down, int blocked) {
    public BridgeSummary plus(BridgeSummary other) {
        return new BridgeSummary(kind, total + other.total, down + other.down, blocked + other.blocked);
    }
}
