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
    static final Duration FRESH_FOR = Duration.ofMinutes(1);
    /** How long the keys serve while the provider is down. */
    static final Duration USABLE_FOR = Duration.ofHours(24);
    /** Anybody can send an unknown key id, so such ids cause one fetch in this time. */
    static final Duration PAUSE = Duration.ofSeconds(5);

    private final Supplier<CompletableFuture<Map<String, SigningKey>>> download;
    private final LongSupplier currentTimeMillis;

    private Map<String, SigningKey> keys = Map.of();
    /** The running fetch, or else the last one. */
    private CompletableFuture<?> fetch = CompletableFuture.completedFuture(null);

    private boolean isDown;
    private long startedAtMillis;
    private long succeededAtMillis;
    private long missedAtMillis;

    JwksCache(Supplier<CompletableFuture<Map<String, SigningKey>>> download, LongSupplier currentTimeMillis) {
        this.download = download;
        this.currentTimeMillis = currentTimeMillis;
    }

    /** Empty if the provider has no such key. Fails if it is down, and the key is not known. */
    synchronized CompletionStage<Optional<SigningKey>> find(String id) {
        Optional<SigningKey> known = usable(id);
        if (known.isEmpty()) {
            // A probe just before a rotation must not keep the new key out.
            if (!isDown && fetch.isDone() && !isWithin(missedAtMillis, PAUSE)) {
                missedAtMillis = currentTimeMillis.getAsLong();
                start();
            }
            return refresh().thenApply(done -> usable(id));
        } else if (isWithin(succeededAtMillis, FRESH_FOR)) {
            return CompletableFuture.completedFuture(known);
        }
        CompletionStage<?> refreshed = refresh();
        return isDown ? CompletableFuture.completedFuture(known) : refreshed.handle((done, failure) -> usable(id));
    }

    /** Fetches the keys, unless that has just happened. Fails if the provider is down. */
    synchronized CompletableFuture<?> refresh() {
        if (fetch.isDone() && !isWithin(startedAtMillis, PAUSE)) {
            start();
        }
        return fetch;
    }

    private void start() {
        startedAtMillis = currentTimeMillis.getAsLong();
        fetch = download.get().whenComplete((fetched, failure) -> keep(fetched));
    }

    private synchronized void keep(@Nullable Map<String, SigningKey> fetched) {
        isDown = fetched == null;
        if (fetched != null) {
            keys = fetched;
            succeededAtMillis = currentTimeMillis.getAsLong();
        }
    }

    private synchronized Optional<SigningKey> usable(String id) {
        return Optional.ofNullable(isWithin(succeededAtMillis, USABLE_FOR) ? keys.get(id) : null);
    }

    /** A clock that is set back must not stop the fetches. */
    private boolean isWithin(long sinceMillis, Duration time) {
        return Math.abs(currentTimeMillis.getAsLong() - sinceMillis) < time.toMillis();
    }
}
