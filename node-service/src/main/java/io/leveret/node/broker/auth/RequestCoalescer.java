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
 * {@link #CACHED_MAX} answers; each backend limits its open requests.
 */
final class RequestCoalescer<K, V> {
    private static final int CACHED_MAX = 20_000;

    private final long cacheNanos;
    private final Predicate<V> isCached;
    private final NodeClock clock;
    private final Map<K, CompletableFuture<V>> open = new HashMap<>();
    /** The oldest comes first, and all live equally long. */
    private final Map<K, CacheEntry<V>> cache = new LinkedHashMap<>();

    private record CacheEntry<V>(V answer, long sinceNanos) {}

    /** @param cacheTime zero for no cache */
    RequestCoalescer(Duration cacheTime, Predicate<V> isCached, NodeClock clock) {
        this.cacheNanos = cacheTime.toNanos();
        this.isCached = isCached;
        this.clock = clock;
    }

    /** @param request must not throw */
    CompletionStage<V> get(K key, Supplier<CompletionStage<V>> request) {
        CompletableFuture<V> own = new CompletableFuture<>();
        synchronized (this) {
            forgetOld();
            CacheEntry<V> cached = cache.get(key);
            if (cached != null) {
                return CompletableFuture.completedFuture(cached.answer());
            }
            CompletableFuture<V> other = open.putIfAbsent(key, own);
            if (other != null) {
                return other;
            }
        }
        request.get().whenComplete((answer, thrown) -> {
            synchronized (this) {
                open.remove(key);
                if (thrown == null && cacheNanos > 0 && isCached.test(answer)) {
                    cache.put(key, new CacheEntry<>(answer, clock.nanoTime()));
                }
            }
            if (thrown == null) {
                own.complete(answer);
            } else {
                own.completeExceptionally(thrown);
            }
        });
        return own;
    }

    synchronized void forgetOld() {
        long now = clock.nanoTime();
        Iterator<CacheEntry<V>> oldestFirst = cache.values().iterator();
        while (oldestFirst.hasNext()
                && (now - oldestFirst.next().sinceNanos() >= cacheNanos || cache.size() > CACHED_MAX)) {
            oldestFirst.remove();
        }
    }
}
