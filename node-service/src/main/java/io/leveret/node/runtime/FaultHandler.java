package io.leveret.node.runtime;

/** Receives broken invariants and failed fsyncs. After these a node cannot keep its promises, so it stops. */
@FunctionalInterface
public interface FaultHandler {
    /**
     * Reports a fault after which this node must not answer any request. In production this logs the fault and halts
     * the process. In tests it may return.
     */
    void onFatalError(String description, Throwable cause);
}
