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
 * The last good JWKS of one provider. One fetch runs at a time, and all who need it share it. Nimbus has such a cache, but
 * it blocks its callers, and hides an outage from the health check. Any thread, and no method blocks. Bound: one JWKS.
 */
final class JwksCache {
    /** So a withdrawn key works for this long. The health probe fetches more often, so logins seldom wait. */
    static final Duration REFRESH_AFTER = Duration.ofMinutes(1);
    /** How long the keys serve while the provider is down. */
    static final Duration EXPIRE_AFTER = Duration.ofHours(24);
    /** Anybody can send an unknown key id, so such ids cause one fetch in this time. */
    static final Duration MIN_FETCH_INTERVAL = Duration.ofSeconds(5);

    private final Supplier<CompletableFuture<Map<String, SigningKey>>> fetcher;
    private final LongSupplier currentTimeMillis;

    private Map<String, SigningKey> keys = Map.of();
    /** The running fetch, or else the last one. */
    private CompletableFuture<?> fetch = CompletableFuture.completedFuture(null);

    private boolean isProviderDown;
    private long startedAtMillis;
    private long succeededAtMillis;
    private long lastMissMillis;

    JwksCache(Supplier<CompletableFuture<Map<String, SigningKey>>> fetcher, LongSupplier currentTimeMillis) {
        this.fetcher = fetcher;
        this.currentTimeMillis = currentTimeMillis;
    }

    /** Empty if the provider has no such key. Fails if it is down, and the key is not known. */
    synchronized CompletionStage<Optional<SigningKey>> find(String id) {
        Optional<SigningKey> cached = cachedKey(id);
        if (cached.isEmpty()) {
            // A probe just before a rotation must not keep the new key out.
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

    /** Fetches the keys, unless that has just happened. Fails if the provider is down. */
    synchronized CompletableFuture<?> refresh() {
        if (fetch.isDone() && !isWithin(startedAtMillis, MIN_FETCH_INTERVAL)) {
            startFetch();
        }
        return fetch;
    }

    private void startFetch() {
        startedAtMillis = currentTimeMillis.getAsLong();
        fetch = fetcher.get().whenComplete((fetchedKeys, failure) -> onFetchCompleted(fetchedKeys));
    }

    private synchronized void onFetchCompleted(@Nullable Map<String, SigningKey> fetchedKeys) {
        isProviderDown = fetchedKeys == null;
        if (fetchedKeys != null) {
            keys = fetchedKeys;
            succeededAtMillis = currentTimeMillis.getAsLong();
        }
    }

    private synchronized Optional<SigningKey> cachedKey(String id) {
        return Optional.ofNullable(isWithin(succeededAtMillis, EXPIRE_AFTER) ? keys.get(id) : null);
    }

    /** A clock that is set back must not stop the fetches. */
    private boolean isWithin(long sinceMillis, Duration duration) {
        return Math.abs(currentTimeMillis.getAsLong() - sinceMillis) < duration.toMillis();
    }
}
