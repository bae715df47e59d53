package io.leveret.node.runtime;

/** Sleeps on a thread that may block: startup, shutdown or a control request. ArchitectureTest lists the callers. */
public final class Pause {
    private Pause() {}

    public static void sleepMillis(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }
}
