package io.leveret.model;

/** Computes the size of a majority, for a cluster's voting members or a quorum queue's replicas. Deterministic. */
public final class Majority {
    private Majority() {}

    /** Returns the smallest number that is more than half of the total. */
    public static int of(int total) {
        return total / 2 + 1;
    }
}
