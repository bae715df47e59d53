package io.leveret.node.broker.auth;

import io.leveret.model.Causes;
import io.leveret.node.runtime.NodeClock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Caches a backend's access decisions for one connection or request. A grant that is in use is checked again in the
 * background, so publishers do not wait, and one that has expired is checked before its next use. Both outlast an
 * outage, in which the checks are repeated with a backoff. A denial is used only once. Thread-safe.
 *
 * <p>Holds at most {@link #MAX_GRANTS} decisions, plus one pending check per channel.
 */
final class AccessDecisionCache {
    /** How long a denial waits for its caller, which may be as infrequent as a slow message move. */
    private static final long DENIAL_TTL_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** The time that a suspended command is given to run again. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int MAX_GRANTS = 256;

    private final Backend backend;
    private final RecheckSchedule schedule;
    private final NodeClock clock;
    private final Map<AccessCheck, Decision> decisions = new LinkedHashMap<>(4, 0.75f, true);

    /** See {@link Authorizer#verifyAccess}. */
    interface Backend {
        CompletionStage<AccessResult> check(AccessCheck check, boolean isAwaited);
    }

    private static final class Decision {
        /** The response that callers must wait for, or null. */
        private @Nullable CompletableFuture<Void> awaited;

        private boolean isAllowed;
        private boolean isUsed;
        private boolean isInFlight;
        private int failures;
        private long decidedAtNanos;
        private long usedAtNanos;
        private long recheckAtNanos;
        private long expiresAtNanos;
        private @Nullable BackendUnavailableException outage;

        boolean isEvictable(long nowNanos) {
            return awaited == null && (isUsed || nowNanos - decidedAtNanos > RETRY_NANOS);
        }
    }

    AccessDecisionCache(Backend backend, RecheckSchedule schedule, NodeClock clock) {
        this.backend = backend;
        this.schedule = schedule;
        this.clock = clock;
    }

    /** Returns the decision, or throws {@link AuthorizationPendingException} or {@link BackendUnavailableException}. */
    synchronized boolean allows(AccessCheck check) {
        long now = clock.nanoTime();
        Decision decision = getOrRequest(check, now);
        if (decision.awaited != null) {
            throw new AuthorizationPendingException(decision.awaited);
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
        if (decision == null) {
            evictEldest(now);
            decision = new Decision();
            decisions.put(check, decision);
            request(check, decision, true, now);
        } else if (!decision.isInFlight && now - decision.expiresAtNanos > 0) {
            request(check, decision, true, now);
        } else if (!decision.isInFlight && decision.isAllowed && now - decision.recheckAtNanos > 0) {
            request(check, decision, false, now);
        }
        return decision;
    }

    private void evictEldest(long now) {
        Iterator<Decision> iterator = decisions.values().iterator();
        while (decisions.size() >= MAX_GRANTS && iterator.hasNext()) {
            if (iterator.next().isEvictable(now)) {
                iterator.remove();
            }
        }
    }

    private void request(AccessCheck check, Decision decision, boolean isAwaited, long startNanos) {
        CompletableFuture<Void> response = new CompletableFuture<>();
        decision.isInFlight = true;
        decision.awaited = isAwaited ? response : null;
        backend.check(check, isAwaited).whenComplete((result, error) -> {
            onResponse(decision, result, error, startNanos);
            response.complete(null);
        });
    }

    private synchronized void onResponse(
            Decision decision, @Nullable AccessResult result, @Nullable Throwable error, long startNanos) {
        long now = clock.nanoTime();
        boolean wasAwaited = decision.awaited != null;
        // A password change looks like a deleted account, so only a grant that is in steady use outlasts it.
        if (error == null && (result != AccessResult.UNVERIFIABLE || wasAwaited)) {
            decision.isAllowed = result == AccessResult.ALLOWED;
        }
        decision.outage = error != null && Causes.unwrap(error) instanceof BackendUnavailableException e ? e : null;
        decision.awaited = null;
        decision.isInFlight = false;
        decision.decidedAtNanos = now;
        decision.failures = error == null ? 0 : decision.failures + 1;
        decision.recheckAtNanos = now + schedule.nextDelayNanos(decision.failures);
        // A failed check renews an expired grant only briefly. One in steady use stays so, and its client never waits.
        long maxAgeNanos = schedule.maxAgeNanos(wasAwaited ? decision.failures : 0);
        decision.expiresAtNanos = now + (decision.isAllowed ? maxAgeNanos : DENIAL_TTL_NANOS);
        if (wasAwaited) {
            extendGrantsUsedBefore(startNanos, now);
        }
    }

    /** Keeps a command's earlier grants from expiring while it waits for the next, or it might retry forever. */
    private void extendGrantsUsedBefore(long startNanos, long now) {
        for (Decision other : decisions.values()) {
            boolean hasJustExpired = other.expiresAtNanos - startNanos >= 0 && now - other.expiresAtNanos > 0;
            if (hasJustExpired && other.isUsed && startNanos - other.usedAtNanos < RETRY_NANOS) {
                other.expiresAtNanos = now + RETRY_NANOS;
            }
        }
    }
}
