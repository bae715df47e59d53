package io.leveret.node.runtime;

import org.jspecify.annotations.Nullable;

/** Runs the work for one object, whose fault must not reach the others. A lack of memory concerns all, and passes. */
public final class FaultIsolation {
    private FaultIsolation() {}

    /** Runs the work. @return what it has thrown; null when it has completed */
    @SuppressWarnings("IllegalCatch") // here a fault of one object ends
    public static @Nullable Throwable runCatching(Runnable task) {
        try {
            task.run();
            return null;
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            return e;
        }
    }

    /** The fault for an operator. Its message stays in the log, because it may quote a password. */
    public static String describe(Throwable failure) {
        return "an unexpected error (" + failure.getClass().getSimpleName() + "): see the log";
    }
}
