package io.leveret.admin.sso;

import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Coalesces calls by key, and briefly caches each result or failure. Thread-safe. Bound: {@link #MAX_KEYS}. */
final class CallCoalescer<T> {
    private static final int MAX_KEYS = 500;

    /** How long a failure is cached. Measured from the end of the call, which may have run into a timeout. */
    private static final Duration FAILURE_TTL = Duration.ofSeconds(5);

    private final Duration ttl;
    private final Clock clock;
    private final Map<String, Call<T>> calls = new LinkedHashMap<>();

    private record Call<T>(long expiresAtMillis, CompletableFuture<T> result) {}

    /** @param ttl how long a result is cached, measured from the start of its call */
    CallCoalescer(Duration ttl, Clock clock) {
        this.ttl = ttl;
        this.clock = clock;
    }

    T get(String key, Supplier<T> task) {
        Call<T> newCall = new Call<>(clock.millis() + ttl.toMillis(), new CompletableFuture<>());
        Call<T> existing;
        synchronized (calls) {
            calls.values().removeIf(call -> call.expiresAtMillis() <= clock.millis());
            existing = calls.size() < MAX_KEYS ? calls.putIfAbsent(key, newCall) : calls.get(key);
        }
        try {
            return (existing == null ? newCall.result().completeAsync(task, Runnable::run) : existing.result()).join();
        } catch (CompletionException e) {
            synchronized (calls) {
                calls.replace(key, newCall, new Call<>(clock.millis() + FAILURE_TTL.toMillis(), newCall.result()));
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
