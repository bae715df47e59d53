package io.leveret.node.control.spi;

import io.leveret.node.setaside.SetAsideStore;
import org.jspecify.annotations.Nullable;

/** The process of a node. It continues while its broker is stopped. Any thread. */
public interface NodeControl {
    /** The parts of the running broker; null while it is stopped, starting or stopping. */
    @Nullable
    ControlContext context();

    /** {@code starting}, {@code running}, {@code paused}, {@code stopping}, {@code leaving} or {@code stopped}. */
    String state();

    /**
     * Starts the broker. Returns when it runs.
     *
     * @throws IllegalStateException when it cannot start
     */
    void startBroker();

    /** Stops the broker as planned. The process continues. */
    void stopBroker();

    /**
     * Prepares this node to continue without the other nodes from its next start on. It is meant for the only survivor
     * of a cluster.
     *
     * @throws IllegalStateException when the broker is not stopped, or the preparation fails
     */
    void forceBoot();

    /** How this process enters and leaves a cluster. */
    MemberControl memberControl();

    /** The messages that this node has set aside. */
    SetAsideStore setAside();
}
