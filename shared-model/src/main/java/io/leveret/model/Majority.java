package io.leveret.model;

/** More than half: of the voters of a cluster, or of the replicas of a quorum queue. Pure. */
public final class Majority {
    private Majority() {}

    /** The smallest majority among so many. */
    public static int of(int total) {
        return total / 2 + 1;
    }
}
