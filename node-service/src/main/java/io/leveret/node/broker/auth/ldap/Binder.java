package io.leveret.node.broker.auth.ldap;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds with a stored password: a service account's, or the one with which a user has logged in. Backs off after a
 * refusal, because directories lock an account after a few failures. Thread-safe. Tracks at most {@link #MAX_REFUSALS}
 * refused passwords.
 */
final class Binder {
    private static final Logger LOG = LoggerFactory.getLogger(Binder.class);
    private static final Duration SERVICE_BACKOFF = Duration.ofMinutes(1);
    private static final Duration USER_BACKOFF = Duration.ofMinutes(10);
    /** A bind to a disabled account does not count towards a lockout, so it may be repeated sooner. */
    private static final Duration REVOKED_BACKOFF = Duration.ofMinutes(1);

    private static final int MAX_REFUSALS = 20_000;

    private final LongSupplier clock;
    /** The last refused bind of each account. Keyed by name and password, as two settings may share an account. */
    private final Map<List<String>, Refusal> refusals = LruMaps.synchronizedMap(MAX_REFUSALS);
    /** Binds in progress, keyed by host, name and password. */
    private final Map<List<String>, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    /** @param isRetried whether the refusal ends after {@link #REVOKED_BACKOFF} */
    private record Refusal(RejectedException cause, long atMillis, boolean isRetried) {}

    Binder(LongSupplier currentTimeMillis) {
        this.clock = currentTimeMillis;
    }

    /**
     * @throws RejectedException if this password of a user has been refused
     * @throws BackendUnavailableException during the backoff after a bind of this service account was refused
     */
    void checkBackoff(Identity account) throws RejectedException {
        Refusal refusal = refusals.get(key(account));
        if (refusal == null || (refusal.isRetried() && isOlderThan(refusal, REVOKED_BACKOFF))) {
            return;
        }
        if (account.isUser()) {
            throw refusal.cause();
        } else if (!isOlderThan(refusal, SERVICE_BACKOFF)) {
            throw new BackendUnavailableException(
                    AuthBackend.LDAP, refusal.cause().reason());
        }
    }

    boolean isRefused(Identity user) {
        return refusals.containsKey(key(user));
    }

    /** Permits one more bind with a user's refused password if its backoff is over, and returns whether it is. */
    boolean tryEndBackoff(Identity user) {
        Refusal refusal = refusals.get(key(user));
        return refusal != null && isOlderThan(refusal, USER_BACKOFF) && refusals.remove(key(user), refusal);
    }

    /** Called when a bind has shown that the password is valid. */
    void onAccepted(Identity user) {
        refusals.remove(key(user));
    }

    /** Binds, and blocks. Concurrent callers wait for the first bind, so that a wrong password is tried only once. */
    void bind(Connection connection, String host, Identity account) throws RejectedException {
        List<String> key = List.of(host, account.name(), account.password());
        CompletableFuture<Boolean> thisBind = new CompletableFuture<>();
        CompletableFuture<Boolean> earlierBind = inFlight.putIfAbsent(key, thisBind);
        try {
            if (earlierBind != null) {
                earlierBind.join();
            }
            checkBackoff(account);
            if (account.isUser()) {
                bindUser(connection, account);
            } else {
                bindService(connection, host, account);
            }
        } finally {
            inFlight.remove(key, thisBind);
            thisBind.complete(true);
        }
    }

    private void bindUser(Connection connection, Identity user) throws RejectedException {
        try {
            connection.bind(user);
            onAccepted(user);
        } catch (RejectedException e) {
            Refusal previous = refusals.get(key(user));
            if (previous == null) {
                LOG.warn(
                        "LDAP no longer accepts the password of a user who is logged in: {}. Open connections may keep"
                                + " their permissions, so close them if the account has been revoked",
                        e.reason().replaceAll("\\p{Cntrl}", " "));
            }
            // A wrong password does not show that a revoked account is enabled again.
            RejectedException cause = previous != null && previous.cause().isAccountRevoked() ? previous.cause() : e;
            refusals.put(key(user), new Refusal(cause, clock.getAsLong(), e.isAccountRevoked()));
            throw cause;
        }
    }

    private void bindService(Connection connection, String host, Identity account) {
        try {
            connection.bind(account);
        } catch (RejectedException e) {
            String reason = "the bind of " + account.setting() + " failed: " + e.reason();
            if (!e.isInvalidCredentials()) {
                throw new ServerFailedException(reason, false);
            }
            String message = host + ": " + reason + ". It is tried again after " + SERVICE_BACKOFF.toSeconds() + " s";
            refusals.put(key(account), new Refusal(new RejectedException(message), clock.getAsLong(), false));
            throw new BackendUnavailableException(AuthBackend.LDAP, message);
        }
    }

    private boolean isOlderThan(Refusal refusal, Duration age) {
        return Math.abs(clock.getAsLong() - refusal.atMillis()) >= age.toMillis();
    }

    private static List<String> key(Identity account) {
        return List.of(account.name(), ControlSignature.digest(account.passwordBytes()));
    }
}
