package io.leveret.node.cluster.raft;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a fault of Ratis 3.2.2. A follower begins each append to its log when the one before has succeeded. When one
 * fails, as can happen after a partition, all later ones fail with the same error, and the node gets no metadata until it is
 * restarted. Ratis has no call to begin anew, so this one replaces the failed append in a private field. The leader sends
 * again what was not appended.
 */
final class FollowerAppends {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerAppends.class);

    private FollowerAppends() {}

    /** Lets the next append begin, although the last one has failed. */
    static void mend(RaftServer.Division division) {
        AtomicReference<CompletableFuture<Void>> last = last(division);
        CompletableFuture<Void> failed = Objects.requireNonNull(last.get());
        if (failed.isCompletedExceptionally() && last.compareAndSet(failed, CompletableFuture.completedFuture(null))) {
            LOG.warn("an append to the metadata log has failed; the Raft leader sends it again");
        }
    }

    /** The last append of this follower. */
    @SuppressWarnings("unchecked") // the field has this type
    static AtomicReference<CompletableFuture<Void>> last(RaftServer.Division division) {
        return (AtomicReference<CompletableFuture<Void>>)
                RatisInternals.value(RatisInternals.value(division, "appendLogTermIndices"), "future");
    }
}
