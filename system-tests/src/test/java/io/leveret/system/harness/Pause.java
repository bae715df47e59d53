package io.leveret.system.harness;

import java.util.concurrent.TimeUnit;

/** Time that is a part of a scenario, such as how long a partition lasts. A test that waits for a result uses Awaitility. */
public final class Pause {
    private Pause() {}

    public static void millis(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted in a pause", e);
        }
    }
}
