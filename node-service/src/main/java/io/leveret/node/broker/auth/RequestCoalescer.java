package io.leveret.node.broker.auth;

import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Coalesces identical in-flight requests to a backend, and caches the responses. Failures are never cached.
 * Thread-safe. Caches at most {@link #MAX_ENTRIES} responses; each backend limits its own requests in flight.
 */
final class RequestCoalescer<K, V> {
    private static final int MAX_ENTRIES = 20_000;

    private final long ttlNanos;
    private final Predicate<V> isCacheable;
    private final NodeClock clock;
    private final Map<K, CompletableFuture<V>> inFlight = new HashMap<>();
    /** Cached responses in insertion order, which is also expiry order because all entries have the same TTL. */
    private final Map<K, CacheEntry<V>> cache = new LinkedHashMap<>();

    private record CacheEntry<V>(V response, long cachedAtNanos) {}

    /** @param cacheTime zero disables the cache */
    RequestCoalescer(Duration cacheTime, Predicate<V> isCacheable, NodeClock clock) {
        this.ttlNanos = cacheTime.toNanos();
        this.isCacheable = isCacheable;
        this.clock = clock;
    }

    /** Returns a cached or in-flight response for the key, or else calls {@code request}, which must not throw. */
    CompletionStage<V> get(K key, Supplier<CompletionStage<V>> request) {
        CompletableFuture<V> future = new CompletableFuture<>();
        synchronized (this) {
            evictExpired();
            CacheEntry<V> cached = cache.get(key);
            if (cached != null) {
                return CompletableFuture.completedFuture(cached.response());
            }
            CompletableFuture<V> existing = inFlight.putIfAbsent(key, future);
            if (existing != null) {
                return existing;
            }
        }
        request.get().whenComplete((response, error) -> {
            synchronized (this) {
                inFlight.remove(key);
                if (error == null && ttlNanos > 0 && isCacheable.test(response)) {
                    cache.put(key, new CacheEntry<>(response, clock.nanoTime()));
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

    synchronized void evictExpired() {
        long now = clock.nanoTime();
        Iterator<CacheEntry<V>> iterator = cache.values().iterator();
        while (iterator.hasNext()
                && (now - iterator.next().cachedAtNanos() >= ttlNanos || cache.size() > MAX_ENTRIES)) {
            iterator.remove();
        }
    }
}
