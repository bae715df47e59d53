package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import org.jspecify.annotations.Nullable;

/** Reports which processes appear to be alive. This is only a hint. Thread-safe. */
public interface Liveness {
    /** Returns the boot number of the node's process if that process appears to be alive, and null otherwise. */
    @Nullable
    Long seenBoot(NodeName node);

    /** Whether the node reports that it cannot serve, although its process is alive. */
    default boolean isSuspended(NodeName node) {
        return false;
    }

    /** Whether the process has exited, which is known when its host refuses connections to it. */
    default boolean hasExited(NodeName node, long boot) {
        return false;
    }

    /** Adds a listener that runs whenever a node's liveness may have changed. It must not block. */
    void addChangeListener(Runnable task);
}
