package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.replication.QueueCopyDispatcher;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.setaside.SetAsideStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Dependencies of cross-cluster replication. {@code alarm} returns the reason publishers are blocked, or null. */
public record LinkServices(
        MetadataStore store,
        LeaderDispatcher leaders,
        SetAsideStore setAside,
        MessagePool memory,
        Supplier<@Nullable String> alarm,
        SerialExecutor timers,
        NodeClock clock,
        Randomness randomness) {
    /** Sends replication requests to the leaders of this cluster's queues. See {@link QueueCopyDispatcher#dispatch}. */
    @FunctionalInterface
    public interface LeaderDispatcher {
        CompletableFuture<List<QueueCopyResponse>> dispatch(
                ClusterImage image,
                VhostName vhost,
                List<QueueCopyRequest.Addressed> requests,
                boolean acceptsMessages);
    }
}
