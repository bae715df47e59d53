package io.leveret.node.broker.definitions;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The definitions of the cluster as this node knows them. Any thread. */
public interface Definitions {
    /** The author of changes that the cluster makes by itself, as events name it. */
    String INTERNAL_AUTHOR = "rmq-internal";

    /** The definitions that this node has applied. They may be older than those of other nodes. Never waits. */
    DefinitionsImage image();

    /**
     * The definitions of this node if they include every change that any node has acknowledged, and null if that is not certain.
     * Routing must use these. Never waits. The defaults of this and the next two methods suit a single node.
     */
    default @Nullable DefinitionsImage currentImage() {
        return image();
    }

    /** Completes when {@link #currentImage} is worth calling again. Fails with {@link DefinitionsUnavailableException}. */
    default CompletionStage<?> whenCurrent() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Completes when no node can route with older definitions than this node has now. {@link #submit} includes this step; a
     * declaration that changes nothing needs it too. Fails with {@link DefinitionsUnavailableException}.
     */
    default CompletionStage<?> whenPropagated() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Proposes a change. The stage completes when the change is agreed and {@link #image} of this node contains its
     * effect. It fails with {@link DefinitionsUnavailableException} when no answer came in time: the change may still
     * happen.
     *
     * @param author who wants the change: a user, or the operator. Only events show it
     */
    CompletionStage<Outcome> submit(DefinitionChange change, String author);

    /** Proposes a change that nobody has asked for. */
    default CompletionStage<Outcome> submit(DefinitionChange change) {
        return submit(change, INTERNAL_AUTHOR);
    }

    /**
     * Returns an image that contains every change that any node answered before this call. Use it once before telling a
     * client that something does not exist.
     */
    CompletionStage<DefinitionsImage> fetchLatest();

    /** Adds a listener that gets every change from now on, in order. */
    void addListener(DefinitionsListener listener);
}
