package io.leveret.node.control.effects;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.control.QueueMeasure;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the definitions do not say about a running cluster. {@link Effects} requests only what a change concerns. */
public interface LiveFacts {
    /** Returns the nodes and the placement of queues before the change. */
    ClusterImage cluster();

    /** Returns the statistics of these queues. */
    Statistics statistics(VhostName vhost, List<String> queues);

    /** Counts the open connections of a user, of a vhost, or of the user in the vhost. Null if a node is silent. */
    @Nullable
    Long countConnections(@Nullable UserName user, @Nullable VhostName vhost);

    /** Returns the consumer timeout of queues without their own, or 0 for none. */
    long consumerTimeoutMillis();

    /** Whether the reader of the effects may know the names of shovels and upstreams. */
    boolean mayNameBridges();

    /** The statistics of some queues of one vhost. */
    @FunctionalInterface
    interface Statistics {
        /** Returns null if the value is unknown. */
        @Nullable
        Long get(String queue, QueueMeasure measure);

        /** Whether the values may come from a cache, so that a zero does not prove that a queue is empty or unused. */
        default boolean mayBeStale() {
            return false;
        }

        /** Marks the statistics as {@linkplain #mayBeStale possibly stale}. */
        static Statistics stale(Statistics values) {
            return new Statistics() {
                @Override
                public @Nullable Long get(String queue, QueueMeasure measure) {
                    return values.get(queue, measure);
                }

                @Override
                public boolean mayBeStale() {
                    return true;
                }
            };
        }
    }
}
