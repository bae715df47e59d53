package io.leveret.node.runtime;

import org.jspecify.annotations.Nullable;

/** Isolates the failure of one object's task. {@link OutOfMemoryError} is not caught, as it affects the whole JVM. */
public final class FaultIsolation {
    private FaultIsolation() {}

    /** Runs the task, and returns what it threw, or null if it succeeded. */
    @SuppressWarnings("IllegalCatch") // isolates the failure of one object
    public static @Nullable Throwable runCatching(Runnable task) {
        try {
            task.run();
            return null;
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            return e;
        }
    }

    /** Describes a failure for an operator. Its message is left to the log, because it may contain a password. */
    public static String describe(Throwable failure) {
        return "an unexpected error (" + failure.getClass().getSimpleName() + "): see the log";
    }
}
