package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.SourceMessage;

/** The consuming side of a running bridge. All methods are called on the bridge's thread, and may block. */
interface Source {
    /** Receives a source's messages and events. May be called from any thread. */
    interface Listener {
        void onMessage(SourceMessage message);

        /** Called for a delivery that this node cannot accept. That message and all later ones stay at the source. */
        void onUndeliverable(long tag, String reason);

        /** Called with true when other bridges hold all the memory, and with false when memory is available again. */
        void onStarvationChanged(boolean isStarved);

        /** Runs the task on the bridge's thread, unless the source is closed by then. */
        void runLater(Runnable task);

        /** Called when the source has failed, and will deliver no more messages. */
        void onFailure(String reason);
    }

    /** The source queue's length when it was opened, and the cluster name that its broker reports (empty if none). */
    record OpenResult(long messageCount, String clusterName) {}

    /** Declares the source queue, and starts consuming unless paused. Releases all resources on failure. */
    OpenResult open(Listener listener, boolean isPaused) throws BridgeException;

    /** Returns the number of ready messages in the queue, excluding those already delivered. */
    long readyCount() throws BridgeException;

    /** Returns the number of delivered messages that are waiting for memory before being passed to the listener. */
    default int spooledCount() {
        return 0;
    }

    /** Pauses or resumes deliveries. Messages that are already in flight still arrive. */
    void setPaused(boolean isPaused);

    /** @param isMultiple whether all earlier messages are acknowledged as well */
    void acknowledge(long tag, boolean isMultiple);

    /** Updates the source's bindings after this cluster's definitions have changed. */
    void refreshBindings();

    /** Closes the source. Unacknowledged messages are requeued. */
    void close();
}
