package io.leveret.node.runtime;

/** Sleeps during startup, shutdown or a control API request. ArchitectureTest restricts the callers. */
public final class Pause {
    private Pause() {}

    public static void sleepMillis(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }
}
