package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.SourceMessage;

/** Where a running bridge takes messages. All methods are called on the bridge's thread, and may block. */
interface Source {
    /** Hears of messages, on any thread. */
    interface Listener {
        void onMessage(SourceMessage message);

        /** A delivery that this node cannot take. It stays at the source, and so do all after it. */
        void onUndeliverable(long tag, String reason);

        /** Other bridges hold all memory, so no message can be taken (true), or no longer. */
        void onStarvationChanged(boolean isStarved);

        /** Runs the task on the bridge's thread, unless the source is closed by then. */
        void runLater(Runnable task);

        /** No further message will come. */
        void onFailure(String reason);
    }

    /**
     * What was found at the source.
     *
     * @param messageCount how many messages the queue had
     * @param clusterName the name that the broker gives itself; empty when it gives none
     */
    record OpenResult(long messageCount, String clusterName) {}

    /**
     * Prepares the source, and begins to deliver unless it is paused. Leaves nothing open when it fails.
     *
     * @param isPaused deliveries begin with {@link #setPaused}
     */
    OpenResult open(Listener listener, boolean isPaused) throws BridgeException;

    /** How many messages wait in the queue, without those that are delivered. */
    long readyCount() throws BridgeException;

    /** How many messages are delivered, but wait for memory before the listener hears of them. */
    default int spooledCount() {
        return 0;
    }

    /** Stops or continues deliveries. Those that are on their way still come. */
    void setPaused(boolean isPaused);

    /** @param isMultiple all earlier messages are acknowledged, too */
    void acknowledge(long tag, boolean isMultiple);

    /** The definitions of this cluster have changed, and perhaps the bindings that the source should have. */
    void refreshBindings();

    /** The messages that are not acknowledged return to the queue. */
    void close();
}
