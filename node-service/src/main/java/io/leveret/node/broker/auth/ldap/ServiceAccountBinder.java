package io.leveret.node.broker.auth.ldap;

import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Binds the service accounts, and backs off after a wrong password, because Active Directory locks an account after a
 * few failures. Thread-safe. Tracks only the two configured accounts.
 */
final class ServiceAccountBinder {
    static final Duration BACKOFF = Duration.ofMinutes(1);

    private final LongSupplier clock;
    /** The last refused bind of each account. Keyed by name and password, as two settings may share an account. */
    private final Map<List<String>, Refusal> refusals = new ConcurrentHashMap<>();
    /** Binds in progress, keyed by host, name and password. */
    private final Map<List<String>, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    private record Refusal(String reason, long atMillis) {}

    ServiceAccountBinder(LongSupplier currentTimeMillis) {
        this.clock = currentTimeMillis;
    }

    /** @throws BackendUnavailableException during the backoff after a bind of this account was refused */
    void checkBackoff(Identity account) {
        Refusal lastRefusal = refusals.get(List.of(account.name(), account.password()));
        if (lastRefusal != null && Math.abs(clock.getAsLong() - lastRefusal.atMillis()) < BACKOFF.toMillis()) {
            throw new BackendUnavailableException(AuthBackend.LDAP, lastRefusal.reason());
        }
    }

    /** Binds, and blocks. Concurrent callers wait for the first bind, so that a wrong password is tried only once. */
    void bind(Connection connection, String host, Identity account) {
        List<String> key = List.of(host, account.name(), account.password());
        CompletableFuture<Boolean> thisBind = new CompletableFuture<>();
        CompletableFuture<Boolean> earlierBind = inFlight.putIfAbsent(key, thisBind);
        try {
            if (earlierBind != null) {
                earlierBind.join();
            }
            checkBackoff(account);
            connection.bind(account);
        } catch (RejectedException e) {
            String reason = "the bind of " + account.setting() + " failed: " + e.reason();
            if (!e.isInvalidCredentials()) {
                throw new ServerFailedException(reason, false);
            }
            Refusal refusal = new Refusal(
                    host + ": " + reason + ". It is tried again after " + BACKOFF.toSeconds() + " s",
                    clock.getAsLong());
            refusals.put(List.of(account.name(), account.password()), refusal);
            throw new BackendUnavailableException(AuthBackend.LDAP, refusal.reason());
        } finally {
            inFlight.remove(key, thisBind);
            thisBind.complete(true);
        }
    }
}
