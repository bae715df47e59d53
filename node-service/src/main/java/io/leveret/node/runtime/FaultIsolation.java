package io.leveret.node.runtime;

import org.jspecify.annotations.Nullable;

/** Contains a task's failure, so that other tasks continue. {@link OutOfMemoryError} is fatal, and is not caught. */
public final class FaultIsolation {
    private FaultIsolation() {}

    /** Runs the task, and returns what it threw, or null if it succeeded. */
    @SuppressWarnings("IllegalCatch") // any failure of the task is returned to the caller
    public static @Nullable Throwable runCatching(Runnable task) {
        try {
            task.run();
            return null;
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            return e;
        }
    }

    /** Describes a failure for an operator. Omits the exception's message, because it may contain a password. */
    public static String describe(Throwable failure) {
        return "an unexpected error (" + failure.getClass().getSimpleName() + "): see the log";
    }
}
