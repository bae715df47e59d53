package io.leveret.system.harness;

/** Utilities for child processes. */
public final class Processes {
    private Processes() {}

    /** Kills the process and waits for its exit. Idempotent. */
    public static void kill(Process process) {
        // On a process that has exited, onExit() would wait for any process that has reused its PID.
        if (process.isAlive()) {
            process.destroyForcibly().onExit().join();
        }
    }
}
