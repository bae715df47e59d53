package io.leveret.node.runtime;

/** Sleeps, for threads that may block (startup, shutdown, API requests). ArchitectureTest restricts the callers. */
public final class Pause {
    private Pause() {}

    public static void sleepMillis(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }
}
