package io.leveret.node.broker.definitions;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** This node's view of the cluster's definitions. Thread-safe. */
public interface Definitions {
    /** The user name that broker events report for changes that the cluster makes on its own. */
    String INTERNAL_AUTHOR = "rmq-internal";

    /** Returns the definitions that this node has applied, which may lag behind other nodes. Never blocks. */
    DefinitionsImage image();

    /**
     * Returns this node's definitions if they are known to include every change that any node has acknowledged, and
     * otherwise null. Routing must use this method. Never blocks. The default implementations of this and the next two
     * methods are for a single node.
     */
    default @Nullable DefinitionsImage currentImage() {
        return image();
    }

    /** Completes when {@link #currentImage} can be retried, or fails with {@link DefinitionsUnavailableException}. */
    default CompletionStage<?> whenCurrent() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Completes when every node routes with definitions at least as new as this node's. {@link #submit} already waits
     * for this, but a declaration that changes nothing must call it explicitly. May fail with
     * {@link DefinitionsUnavailableException}.
     */
    default CompletionStage<?> whenPropagated() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Proposes a change. The stage completes when the change is committed and visible in this node's {@link #image}. It
     * fails with {@link DefinitionsUnavailableException} on a timeout, in which case the change may still be applied.
     *
     * @param author the user or operator who requested the change; only used in events
     */
    CompletionStage<Outcome> submit(DefinitionChange change, String author);

    /** Submits a change as the internal user. */
    default CompletionStage<Outcome> submit(DefinitionChange change) {
        return submit(change, INTERNAL_AUTHOR);
    }

    /**
     * Like {@link #submit}, for several changes, which take effect together or not at all. Each queue must be new. An
     * implementation may refuse any batch while {@link Feature#DECLARATION_BATCHES} is disabled.
     */
    default CompletionStage<Outcome> declareAll(List<DefinitionChange> declarations, String author) {
        return CompletableFuture.completedFuture(
                Outcome.refused(Outcome.RefusalKind.PRECONDITION_FAILED, "batches are not supported"));
    }

    /**
     * Fetches up-to-date definitions, which contain every change that any node acknowledged before this call. Call it
     * once before reporting to a client that an object does not exist.
     */
    CompletionStage<DefinitionsImage> fetchLatest();

    /** Adds a listener that receives all subsequent changes, in order. */
    void addListener(DefinitionsListener listener);
}
