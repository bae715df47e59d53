package io.leveret.node.cluster.metadata;

import java.time.Duration;

/** What Ratis does not do by itself: it repairs its appends, and counts commands for the next snapshot. One thread. */
final class RaftUpkeep {
    private static final long APART_NANOS = Duration.ofMillis(100).toNanos();

    private final RaftLink raft;
    private final long snapshotCommands;
    private long lastStep;
    private long snapshotIndex = -1;

    /** @param snapshotCommands Ratis counts entries, and one entry may have hundreds of commands */
    RaftUpkeep(RaftLink raft, long snapshotCommands, long now) {
        this.raft = raft;
        this.snapshotCommands = snapshotCommands;
        this.lastStep = now;
    }

    void step(ClusterImage image, long now) {
        if (now - lastStep < APART_NANOS) {
            return;
        }
        lastStep = now;
        raft.mendAppends(now);
        if (snapshotIndex < 0) {
            snapshotIndex = image.index();
        } else if (image.index() - snapshotIndex >= snapshotCommands) {
            snapshotIndex = image.index();
            raft.takeSnapshot();
        }
    }
}
