package io.leveret.node.broker.auth.oauth;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last JWKS that was fetched successfully from one provider. Concurrent callers share a single fetch. Nimbus
 * has such a cache, but it blocks its callers and hides an outage from the health check. Thread-safe and non-blocking.
 */
final class JwksCache {
    /**
     * Age at which keys are refreshed, and thus how long a revoked key still works. The health probe fetches more
     * often, so logins rarely wait.
     */
    static final Duration REFRESH_AFTER = Duration.ofMinutes(1);
    /** Maximum age of the keys that are still used while the provider is down. */
    static final Duration EXPIRE_AFTER = Duration.ofHours(24);
    /** Rate limit for fetches caused by unknown key ids, which anyone can send. */
    static final Duration MIN_FETCH_INTERVAL = Duration.ofSeconds(5);

    private final Supplier<CompletableFuture<Map<String, SigningKey>>> fetcher;
    private final LongSupplier currentTimeMillis;

    private Map<String, SigningKey> keys = Map.of();
    /** The fetch in progress, or else the most recent one. */
    private CompletableFuture<?> fetch = CompletableFuture.completedFuture(null);

    private boolean isProviderDown;
    private long startedAtMillis;
    private long succeededAtMillis;
    private long lastMissMillis;

    JwksCache(Supplier<CompletableFuture<Map<String, SigningKey>>> fetcher, LongSupplier currentTimeMillis) {
        this.fetcher = fetcher;
        this.currentTimeMillis = currentTimeMillis;
    }

    /** Returns the signing key with this id, or empty. Fails if the key is not cached and the provider is down. */
    synchronized CompletionStage<Optional<SigningKey>> find(String id) {
        Optional<SigningKey> cached = cachedKey(id);
        if (cached.isEmpty()) {
            // Cache misses are rate-limited separately, so that a recent health probe cannot delay a rotated key.
            if (!isProviderDown && fetch.isDone() && !isWithin(lastMissMillis, MIN_FETCH_INTERVAL)) {
                lastMissMillis = currentTimeMillis.getAsLong();
                startFetch();
            }
            return refresh().thenApply(ignored -> cachedKey(id));
        } else if (isWithin(succeededAtMillis, REFRESH_AFTER)) {
            return CompletableFuture.completedFuture(cached);
        }
        CompletionStage<?> refreshed = refresh();
        return isProviderDown
                ? CompletableFuture.completedFuture(cached)
                : refreshed.handle((ignored, failure) -> cachedKey(id));
    }

    /** Fetches the keys, unless a fetch is in progress or has just started. Fails if the provider is down. */
    synchronized CompletableFuture<?> refresh() {
        if (fetch.isDone() && !isWithin(startedAtMillis, MIN_FETCH_INTERVAL)) {
            startFetch();
        }
        return fetch;
    }

    private void startFetch() {
        startedAtMillis = currentTimeMillis.getAsLong();
        fetch = fetcher.get().whenComplete((fetched, failure) -> onFetchCompleted(fetched));
    }

    private synchronized void onFetchCompleted(@Nullable Map<String, SigningKey> fetched) {
        isProviderDown = fetched == null;
        if (fetched != null) {
            keys = fetched;
            succeededAtMillis = currentTimeMillis.getAsLong();
        }
    }

    private synchronized Optional<SigningKey> cachedKey(String id) {
        return Optional.ofNullable(isWithin(succeededAtMillis, EXPIRE_AFTER) ? keys.get(id) : null);
    }

    /** Returns whether the timestamp is recent. Uses the absolute difference, in case the clock is set back. */
    private boolean isWithin(long sinceMillis, Duration duration) {
        return Math.abs(currentTimeMillis.getAsLong() - sinceMillis) < duration.toMillis();
    }
}
