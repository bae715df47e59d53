package io.leveret.node.runtime;

/** Handles errors that void the node's guarantees, such as broken invariants and failed fsyncs. */
@FunctionalInterface
public interface FaultHandler {
    /** Reports an error after which this node must not respond to any request. Halts the process, except in tests. */
    void onFatalError(String description, Throwable cause);
}
