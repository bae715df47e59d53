package io.leveret.node.passive;

import io.leveret.model.VhostName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.replication.CopyCalls;
import io.leveret.node.cluster.replication.core.CopyAnswer;
import io.leveret.node.cluster.replication.core.CopyCall;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.setaside.SetAside;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What replication links need of their node.
 *
 * @param alarm why publishers are blocked; null when they are not
 */
public record LinkServices(
        MetadataStore store,
        Leaders leaders,
        SetAside setAside,
        MessagePool memory,
        Supplier<@Nullable String> alarm,
        SerialExecutor timers,
        NodeClock clock,
        Randomness randomness) {
    /** See {@link CopyCalls#ask}. */
    @FunctionalInterface
    public interface Leaders {
        CompletableFuture<List<CopyAnswer>> ask(
                ClusterImage image, VhostName vhost, List<CopyCall.To> calls, boolean isTaking);
    }
}
