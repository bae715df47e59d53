package io.leveret.ctl.command;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for a condition, which it checks several times a second. */
public final class Await {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private Await() {}

    /** The option {@code --timeout} in seconds. */
    public static int seconds(Invocation call, int byDefault) {
        return call.has("timeout") ? Integer.parseInt(call.options().getOrDefault("timeout", "0")) : byDefault;
    }

    /** Lets this time pass. */
    public static void pause(int seconds) {
        until(seconds, () -> false);
    }

    /** @return whether the condition became true in time */
    public static boolean until(int seconds, BooleanSupplier condition) {
        return result(seconds, condition::getAsBoolean, isTrue -> isTrue);
    }

    /** Repeats an attempt until its result is final, or the time is over. @return the last result */
    public static <T> T result(int seconds, Supplier<T> attempt, Predicate<T> isFinal) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        T result = attempt.get();
        while (!isFinal.test(result) && System.nanoTime() <= end) {
            LockSupport.parkNanos(POLL_NANOS);
            result = attempt.get();
        }
        return result;
    }
}
