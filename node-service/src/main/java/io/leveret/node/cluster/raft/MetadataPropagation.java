package io.leveret.node.cluster.raft;

import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.LogPosition;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Ensures that no node routes with stale metadata after a change completes, which Raft alone does not. Thread-safe. */
public interface MetadataPropagation {
    /** See {@link Definitions#currentImage}. */
    @Nullable
    ClusterImage currentImage();

    /** See {@link Definitions#whenCurrent}. */
    CompletionStage<?> whenCurrent();

    /** See {@link Definitions#whenPropagated}. */
    CompletionStage<?> whenPropagated();

    /** Notifies the other nodes that an entry is committed, without waiting for them. */
    void announce(LogPosition entry);

    /** Responds to another node's {@link RatisMetadataStore#sendLeaseRenewal}. Must not block. */
    default CompletionStage<ByteBuffer> onLeaseRenewal(ByteBuffer request) {
        return CompletableFuture.failedFuture(new IllegalStateException("this node grants no leases"));
    }

    /** Implementation for a store without links to other nodes. */
    record Local(Supplier<ClusterImage> image) implements MetadataPropagation {
        @Override
        public ClusterImage currentImage() {
            return image.get();
        }

        @Override
        public CompletionStage<?> whenCurrent() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> whenPropagated() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void announce(LogPosition entry) {}
    }
}
