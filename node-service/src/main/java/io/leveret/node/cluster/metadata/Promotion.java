package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import org.jspecify.annotations.Nullable;

/** A leader change, for logs, metrics and events. {@code from} or {@code to} is null for "no leader". */
public record Promotion(
        QueueName queue,
        long incarnation,
        Kind kind,
        @Nullable NodeName from,
        @Nullable NodeName to,
        long epoch) {
    /** How the new leader was chosen: see docs/internals/replication.md, "The next leader". */
    public enum Kind {
        /** An intact member of the in-sync set becomes leader. No message is lost. */
        CLEAN,
        /** A replica with everything on disk becomes leader. Messages that were only in memory may be lost. */
        RECOVERED,
        /** The replica with the most recent state becomes leader, as the policy allows. Messages may be lost. */
        UNCLEAN,
        /** An operator forced a promotion that the policy does not allow. */
        FORCED,
        /** A planned leader move. */
        MOVED,
        /** No replica may lead. */
        NONE
    }
}
