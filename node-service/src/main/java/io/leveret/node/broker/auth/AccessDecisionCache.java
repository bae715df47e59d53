package io.leveret.node.broker.auth;

import io.leveret.model.Causes;
import io.leveret.node.runtime.NodeClock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches a backend's access decisions for one connection or request. An "allow" decision that is in use is refreshed in
 * the background, so publishers do not wait and can continue during a backend outage. It expires when idle. A "deny"
 * decision is used only once. Thread-safe.
 *
 * <p>Holds at most {@link #MAX_GRANTS} decisions, plus one pending check per channel.
 */
final class AccessDecisionCache {
    private static final long REFRESH_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long REFUSAL_TTL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_GRANTS = 256;

    private final Function<AccessCheck, CompletionStage<Boolean>> backend;
    private final NodeClock clock;
    private final Map<AccessCheck, Decision> decisions = new LinkedHashMap<>(4, 0.75f, true);

    private static final class Decision {
        private final CompletableFuture<Void> firstResponse = new CompletableFuture<>();
        private boolean isDecided;
        private boolean isAllowed;
        private boolean isUsed;
        private boolean isInFlight;
        private long decidedAtNanos;
        private long usedAtNanos;
        private @Nullable BackendUnavailableException outage;

        boolean isIdle(long nowNanos) {
            return isDecided && nowNanos - usedAtNanos > REFRESH_AFTER_NANOS;
        }
    }

    AccessDecisionCache(Function<AccessCheck, CompletionStage<Boolean>> backend, NodeClock clock) {
        this.backend = backend;
        this.clock = clock;
    }

    /** Returns the decision, or throws {@link AuthorizationPendingException} or {@link BackendUnavailableException}. */
    synchronized boolean allows(AccessCheck check) {
        long now = clock.nanoTime();
        Decision decision = getOrRequest(check, now);
        if (!decision.isDecided) {
            throw new AuthorizationPendingException(decision.firstResponse);
        }
        decision.isUsed = true;
        decision.usedAtNanos = now;
        if (!decision.isAllowed) {
            decisions.remove(check);
            if (decision.outage != null) {
                throw decision.outage;
            }
        }
        return decision.isAllowed;
    }

    /** Starts a check whose result will be needed soon. */
    synchronized void prefetch(AccessCheck check) {
        getOrRequest(check, clock.nanoTime());
    }

    private Decision getOrRequest(AccessCheck check, long now) {
        Decision decision = decisions.get(check);
        // Keep denials longer, so that infrequent callers, such as a slow message move, still see them.
        if (decision == null
                || (decision.isIdle(now) && (decision.isAllowed || now - decision.usedAtNanos > REFUSAL_TTL_NANOS))) {
            evictExpired(now);
            decision = new Decision();
            decisions.put(check, decision);
            request(check, decision, now);
        } else if (decision.isAllowed && !decision.isInFlight && now - decision.decidedAtNanos > REFRESH_AFTER_NANOS) {
            request(check, decision, now);
        }
        return decision;
    }

    private void evictExpired(long now) {
        for (Iterator<Decision> iterator = decisions.values().iterator(); iterator.hasNext(); ) {
            Decision decision = iterator.next();
            if (!decision.isIdle(now) && !(decision.isUsed && decisions.size() >= MAX_GRANTS)) {
                return;
            }
            iterator.remove();
        }
    }

    private void request(AccessCheck check, Decision decision, long startNanos) {
        decision.isInFlight = true;
        backend.apply(check).whenComplete((isAllowed, error) -> {
            onResponse(decision, error == null && isAllowed, error, startNanos);
            decision.firstResponse.complete(null);
        });
    }

    private synchronized void onResponse(
            Decision decision, boolean isAllowed, @Nullable Throwable error, long startNanos) {
        long now = clock.nanoTime();
        if (!decision.isDecided) {
            decision.usedAtNanos = now;
            decision.outage = error != null && Causes.unwrap(error) instanceof BackendUnavailableException e ? e : null;
            if (now - startNanos > REFRESH_AFTER_NANOS / 2) {
                // After a slow response, renew the other decisions, or a command with several checks retries forever.
                decisions.values().stream()
                        .filter(other -> !other.isIdle(startNanos))
                        .forEach(other -> other.usedAtNanos = now);
            }
        }
        decision.isAllowed = error == null ? isAllowed : decision.isAllowed;
        decision.isDecided = true;
        decision.isInFlight = false;
        decision.decidedAtNanos = now;
    }
}
