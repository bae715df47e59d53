package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import org.jspecify.annotations.Nullable;

/** Tells which processes seem to be alive. These are hints only. Any thread. */
public interface Liveness {
    /** The boot of the node's process that is seen now; null when none is seen. */
    @Nullable
    Long seenBoot(NodeName node);

    /** Whether the node says that it cannot serve, although its process is alive. */
    default boolean isSuspended(NodeName node) {
        return false;
    }

    /** Whether the host of this process refuses connections to it. */
    default boolean hasExited(NodeName node, long boot) {
        return false;
    }

    /** Adds a task that runs whenever an answer may have changed. It must not block. */
    void addChangeListener(Runnable task);
}
