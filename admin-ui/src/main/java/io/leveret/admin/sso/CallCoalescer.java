package io.leveret.admin.sso;

import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Gives calls with the same key one result, or one failure, for a time. Any thread. Bound: {@link #KEYS_MAX} results. */
final class CallCoalescer<T> {
    private static final int KEYS_MAX = 500;

    /** From the end of the call, which may have waited for a timeout. */
    private static final Duration FAILURE_KEPT = Duration.ofSeconds(5);

    private final Duration kept;
    private final Clock clock;
    private final Map<String, Call<T>> calls = new LinkedHashMap<>();

    private record Call<T>(long untilMillis, CompletableFuture<T> result) {}

    /** @param kept how long a result counts, from the start of its call */
    CallCoalescer(Duration kept, Clock clock) {
        this.kept = kept;
        this.clock = clock;
    }

    T get(String key, Supplier<T> task) {
        Call<T> own = new Call<>(clock.millis() + kept.toMillis(), new CompletableFuture<>());
        Call<T> shared;
        synchronized (calls) {
            calls.values().removeIf(each -> each.untilMillis() <= clock.millis());
            shared = calls.size() < KEYS_MAX ? calls.putIfAbsent(key, own) : calls.get(key);
        }
        try {
            return (shared == null ? own.result().completeAsync(task, Runnable::run) : shared.result()).join();
        } catch (CompletionException failed) {
            synchronized (calls) {
                calls.replace(key, own, new Call<>(clock.millis() + FAILURE_KEPT.toMillis(), own.result()));
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }
}
