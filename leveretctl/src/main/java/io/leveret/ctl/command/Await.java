package io.leveret.ctl.command;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for a condition by polling it several times per second. */
public final class Await {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private Await() {}

    /** Returns the {@code --timeout} option in seconds, or the default if it is absent. */
    public static int timeoutSeconds(Invocation call, int defaultSeconds) {
        return call.has("timeout") ? Integer.parseInt(call.options().getOrDefault("timeout", "0")) : defaultSeconds;
    }

    public static void sleepSeconds(int seconds) {
        until(seconds, () -> false);
    }

    /** Returns whether the condition became true before the timeout. */
    public static boolean until(int timeoutSeconds, BooleanSupplier condition) {
        return retry(timeoutSeconds, condition::getAsBoolean, isMet -> isMet);
    }

    /** Retries until the result is final or the timeout expires, and returns the last result. */
    public static <T> T retry(int timeoutSeconds, Supplier<T> attempt, Predicate<T> isFinal) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        T result = attempt.get();
        while (!isFinal.test(result) && System.nanoTime() <= deadline) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            result = attempt.get();
        }
        return result;
    }
}
