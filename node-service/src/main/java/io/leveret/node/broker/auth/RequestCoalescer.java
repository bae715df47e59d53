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
 * Lets equal requests to a backend share one, and caches their answers. Failures are never cached. Any thread. Bound:
 * {@link #MAX_CACHE_ENTRIES} answers; each backend limits its open requests.
 */
final class RequestCoalescer<K, V> {
    private static final int MAX_CACHE_ENTRIES = 20_000;

    private final long ttlNanos;
    private final Predicate<V> isCacheable;
    private final NodeClock clock;
    private final Map<K, CompletableFuture<V>> inFlight = new HashMap<>();
    /** The oldest comes first, and all live equally long. */
    private final Map<K, CacheEntry<V>> cache = new LinkedHashMap<>();

    private record CacheEntry<V>(V response, long cachedAtNanos) {}

    /** @param cacheTime zero for no cache */
    RequestCoalescer(Duration cacheTime, Predicate<V> isCacheable, NodeClock clock) {
        this.ttlNanos = cacheTime.toNanos();
        this.isCacheable = isCacheable;
        this.clock = clock;
    }

    /** @param request must not throw */
    CompletionStage<V> get(K key, Supplier<CompletionStage<V>> request) {
        CompletableFuture<V> future = new CompletableFuture<>();
        synchronized (this) {
            evictExpired();
            CacheEntry<V> cacheEntry = cache.get(key);
            if (cacheEntry != null) {
                return CompletableFuture.completedFuture(cacheEntry.response());
            }
            CompletableFuture<V> existing = inFlight.putIfAbsent(key, future);
            if (existing != null) {
                return existing;
            }
        }
        request.get().whenComplete((response, thrown) -> {
            synchronized (this) {
                inFlight.remove(key);
                if (thrown == null && ttlNanos > 0 && isCacheable.test(response)) {
                    cache.put(key, new CacheEntry<>(response, clock.nanoTime()));
                }
            }
            if (thrown == null) {
                future.complete(response);
            } else {
                future.completeExceptionally(thrown);
            }
        });
        return future;
    }

    synchronized void evictExpired() {
        long now = clock.nanoTime();
        Iterator<CacheEntry<V>> oldestFirst = cache.values().iterator();
        while (oldestFirst.hasNext()
                && (now - oldestFirst.next().cachedAtNanos() >= ttlNanos || cache.size() > MAX_CACHE_ENTRIES)) {
            oldestFirst.remove();
        }
    }
}
