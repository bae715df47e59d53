package io.leveret.node.runtime;

/** A scheduled task that can be cancelled. */
@FunctionalInterface
public interface Cancellable {
    /**
     * Cancels the task, unless it has already run. If called on the task's executor, the task is guaranteed not to
     * start afterwards.
     */
    void cancel();
}
