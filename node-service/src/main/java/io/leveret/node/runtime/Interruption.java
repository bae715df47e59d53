package io.leveret.node.runtime;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;

/** Helpers for the interrupt status of the current thread. */
public final class Interruption {
    private Interruption() {}

    /** Whether an I/O operation failed because its thread was interrupted, which also closes the file channel. */
    public static boolean isCausedByInterrupt(Throwable failure) {
        return failure instanceof ClosedChannelException || failure instanceof InterruptedIOException;
    }

    /** Restores the interrupt status, for callers that catch an {@link InterruptedException} and do not rethrow it. */
    public static void restore() {
        Thread.currentThread().interrupt();
    }

    /** Runs a library call with the interrupt status set, so that it returns instead of possibly blocking forever. */
    public static void runInterrupted(Runnable task) {
        boolean wasInterrupted = Thread.interrupted();
        Thread.currentThread().interrupt();
        try {
            task.run();
        } finally {
            if (!wasInterrupted) {
                Thread.interrupted();
            }
        }
    }
}
