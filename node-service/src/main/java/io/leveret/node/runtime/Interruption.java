package io.leveret.node.runtime;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;

/** Sets the interrupted state of the current thread. */
public final class Interruption {
    private Interruption() {}

    /** Whether I/O has failed only because its thread was interrupted, which also closes its file. */
    public static boolean isCausedByInterrupt(Throwable failure) {
        return failure instanceof ClosedChannelException || failure instanceof InterruptedIOException;
    }

    /**
     * Restores the state after an {@link InterruptedException}, so that the owner of the thread sees it. Called where
     * the exception is caught and not thrown again.
     */
    public static void restore() {
        Thread.currentThread().interrupt();
    }

    /** Runs a task of a library that would wait for something that may never come. Its waits end at once. */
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
