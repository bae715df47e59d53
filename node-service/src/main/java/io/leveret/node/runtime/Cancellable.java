package io.leveret.node.runtime;

/** A scheduled task that can be cancelled. */
@FunctionalInterface
public interface Cancellable {
    /** Cancels the task unless it has run. If called on the task's executor, the task never starts afterwards. */
    void cancel();
}
