package io.leveret.admin.sso;

import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Coalesces calls by key, and briefly caches up to {@link #MAX_KEYS} results or failures. Thread-safe. */
final class CallCoalescer<T> {
    private static final int MAX_KEYS = 500;

    /** How long a failure is cached, counted from the end of the call because a timeout may take longer than this. */
    private static final Duration FAILURE_TTL = Duration.ofSeconds(5);

    private final Duration ttl;
    private final Clock clock;
    private final Map<String, Call<T>> calls = new LinkedHashMap<>();

    private record Call<T>(long expiresAtMillis, CompletableFuture<T> result) {}

    /** Creates a coalescer that caches each result for {@code ttl}, counted from the start of the call. */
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
