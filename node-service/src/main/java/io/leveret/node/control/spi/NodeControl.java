package io.leveret.node.control.spi;

import io.leveret.node.setaside.SetAsideStore;
import java.time.Duration;

/** Controls a node's process, which keeps running while its broker is stopped. Thread-safe. */
public interface NodeControl {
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

    /** Returns the consumer timeout of queues without their own; zero for none. */
    Duration consumerTimeout();
}
