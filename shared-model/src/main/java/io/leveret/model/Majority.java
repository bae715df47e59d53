package io.leveret.model;

/** Computes majorities, of a cluster's voters or of a quorum queue's replicas. Deterministic. */
public final class Majority {
    private Majority() {}

    /** Returns the smallest number that is more than half of the total. */
    public static int of(int total) {
        return total / 2 + 1;
    }
}
