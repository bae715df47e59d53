package io.leveret.node.runtime;

/** Sleeps on a thread that may block: the start, the stop, or a request of the control API. ArchitectureTest names the callers. */
public final class Pause {
    private Pause() {}

    public static void sleepMillis(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }
}
