package io.leveret.ctl.local;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

/** Reports one long step in plain lines, which also suit a pipe or the log of a CI job. Not thread-safe. */
final class Progress {
    private static final long INTERVAL_SECONDS = 10;

    private final PrintStream err;
    private final long startNanos = System.nanoTime();
    private long nextReportSeconds = INTERVAL_SECONDS;

    private Progress(PrintStream err) {
        this.err = err;
    }

    static Progress start(PrintStream err, String step) {
        err.println(step + " …");
        return new Progress(err);
    }

    void report(String state) {
        long seconds = elapsedSeconds();
        nextReportSeconds = seconds + INTERVAL_SECONDS;
        err.println("  " + state + " (" + seconds + " s)");
    }

    /** Reports the state if nothing was reported for a while. */
    void reportIfDue(String state) {
        if (elapsedSeconds() >= nextReportSeconds) {
            report(state);
        }
    }

    private long elapsedSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }
}
