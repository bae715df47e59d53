package io.leveret.model.view;

/**
 * The shovels, federation links or migration bridges of a node, or of the cluster.
 *
 * @param kind {@code shovel}, {@code federation} or {@code migration}
 * @param down those whose last attempt has failed
 * @param blocked those that run, but whose target accepts nothing
 */
public record BridgeSummary(String kind, int total, int down, int blocked) {
    public BridgeSummary plus(BridgeSummary other) {
        return new BridgeSummary(kind, total + other.total, down + other.down, blocked + other.blocked);
    }
}
