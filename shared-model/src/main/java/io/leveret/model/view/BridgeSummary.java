package io.leveret.model.view;

/**
 * Counts the shovels, federation links or migration transfers ({@code kind}) on a node or in the cluster. One is
 * {@code down} if its last attempt failed, and {@code blocked} if it runs but its target accepts no messages.
 */
public record BridgeSummary(String kind, int total, int down, int blocked) {
    public BridgeSummary plus(BridgeSummary other) {
        return new BridgeSummary(kind, total + other.total, down + other.down, blocked + other.blocked);
    }
}
