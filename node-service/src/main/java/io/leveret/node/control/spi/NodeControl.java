package io.leveret.node.control.spi;

import io.leveret.node.setaside.SetAsideStore;
import org.jspecify.annotations.Nullable;

/** Controls a node's process, which keeps running while its broker is stopped. Thread-safe. */
public interface NodeControl {
    /** Returns the components of the running broker, or null while it is stopped, starting or stopping. */
    @Nullable
    ControlContext context();

    /** Returns the broker's state: "starting", "running", "paused", "stopping", "leaving" or "stopped". */
    String state();

    /** Starts the broker and blocks until it is running. Throws {@link IllegalStateException} if it cannot start. */
    void startBroker();

    /** Stops the broker gracefully. The process keeps running. */
    void stopBroker();

    /**
     * Prepares the sole survivor of a cluster to run alone after its next start. Throws {@link IllegalStateException}
     * if the broker is not stopped, or the preparation fails.
     */
    void forceBoot();

    MemberControl memberControl();

    SetAsideStore setAside();
}
