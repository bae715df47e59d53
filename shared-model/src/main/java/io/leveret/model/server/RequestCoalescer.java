package io.leveret.model.server;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces identical in-flight requests, and caches their results. Thread-safe. Beyond {@link #MAX_CACHED} results, it
 * evicts those that expire first. Callers limit their own requests in flight.
 */
public final class RequestCoalescer<K, V> {
    private static final int MAX_CACHED = 20_000;

    private final CachePolicy<V> policy;
    private final int maxKeys;
    private final LongSupplier nanoClock;
    private final Map<K, CompletionStage<V>> results = new HashMap<>();
    private final Queue<Expiry<K>> expiries = new PriorityQueue<>((a, b) -> Long.signum(a.atNanos() - b.atNanos()));

    public interface CachePolicy<V> {
        /** Returns how long to cache a result from now on. The response is null if the request failed. */
        Duration ttl(@Nullable V response, Duration elapsed);
    }

    private record Expiry<K>(K key, long atNanos) {}

    /** @param maxKeys while this many keys are in flight or cached, other keys are neither coalesced nor cached */
    public RequestCoalescer(CachePolicy<V> policy, int maxKeys, LongSupplier nanoClock) {
        this.policy = policy;
        this.maxKeys = maxKeys;
        this.nanoClock = nanoClock;
    }

    /** Returns a cached or in-flight result for the key, or else calls {@code request}, which must not throw. */
    public CompletionStage<V> get(K key, Supplier<CompletionStage<V>> request) {
        CompletableFuture<V> future = new CompletableFuture<>();
        synchronized (this) {
            evictExpired();
            CompletionStage<V> existing =
                    results.size() < maxKeys ? results.putIfAbsent(key, future) : results.get(key);
            if (existing != null) {
                return existing;
            }
        }
        long startNanos = nanoClock.getAsLong();
        CompletionStage<V> result = request.get();
        result.whenComplete((response, error) -> {
            synchronized (this) {
                long now = nanoClock.getAsLong();
                long ttlNanos =
                        policy.ttl(response, Duration.ofNanos(now - startNanos)).toNanos();
                if (results.remove(key, future) && ttlNanos > 0) {
                    results.put(key, result);
                    expiries.add(new Expiry<>(key, now + ttlNanos));
                }
            }
            if (error == null) {
                future.complete(response);
            } else {
                future.completeExceptionally(error);
            }
        });
        return future;
    }

    public synchronized void evictExpired() {
        long now = nanoClock.getAsLong();
        while (!expiries.isEmpty() && (now - expiries.element().atNanos() >= 0 || expiries.size() > MAX_CACHED)) {
            results.remove(expiries.remove().key());
        }
    }
}
