package io.leveret.model.view;

/**
 * Counts of the shovels, federation links or migration bridges of a node or the cluster.
 *
 * @param kind {@code shovel}, {@code federation} or {@code migration}
 * @param down the number whose last attempt failed
 * @param blocked the number that are running, but whose target is not accepting messages
 */
public record BridgeSummary(String kind, int total, int down, int blocked) {
    public BridgeSummary plus(BridgeSummary other) {
        return new BridgeSummary(kind, total + other.total, down + other.down, blocked + other.blocked);
    }
}
