package io.leveret.node.broker.auth.ldap;

import io.leveret.node.broker.auth.AccessResult;
import io.leveret.node.broker.auth.ldap.ServerPool.LdapOperation;
import io.leveret.node.broker.auth.ldap.ServerPool.Purpose;
import io.leveret.node.broker.auth.ldap.ServerPool.Request;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the access queries of users who are logged in, and distinguishes a changed password from a deleted or disabled
 * user. A bind may fail alike for all, but a connection that was bound earlier can still search. Thread-safe. Tracks at
 * most {@link #MAX_USERS} users.
 */
final class AccessSearcher {
    private static final int MAX_USERS = 20_000;
    /** How long one read of a user's entry serves further checks. */
    private static final long ENTRY_TTL_MILLIS = 1_000;

    private final ServerPool servers;
    private final Binder binder;
    private final LongSupplier clock;
    private final Map<String, UserEntry> entries = LruMaps.synchronizedMap(MAX_USERS);

    /** What is known about a user's entry. Its monitor guards the user's retained connection. */
    private static final class UserEntry {
        /** An entry may also be hidden, or never have existed, so only one that has been seen counts as deleted. */
        private volatile boolean wasSeen;

        /** A login by certificate needs no enabled account, so only one that has been enabled counts as disabled. */
        private volatile boolean wasEnabled;

        private volatile EntryState state = EntryState.UNKNOWN;
        private volatile @Nullable Long readAtMillis;

        boolean isRevoked() {
            EntryState current = state;
            return (current == EntryState.MISSING && wasSeen) || (current == EntryState.DISABLED && wasEnabled);
        }
    }

    AccessSearcher(ServerPool servers, LongSupplier currentTimeMillis) {
        this.servers = servers;
        this.binder = servers.binder();
        this.clock = currentTimeMillis;
    }

    /** @param identity the user's, or the service account for a login by certificate, which needs no entry */
    void onLogin(String dn, Identity identity) {
        if (identity.isUser()) {
            binder.onAccepted(new Identity(dn, identity.password(), null));
            entries.computeIfAbsent(dn, key -> new UserEntry()).wasEnabled = true;
        } else {
            entries.remove(dn);
        }
    }

    /** Evaluates a query about the user {@code dn}, bound as {@code identity}. */
    CompletionStage<AccessResult> search(
            String dn, Identity identity, Predicate<Directory> query, boolean isAwaited, Consumer<String> notes) {
        UserEntry entry = entries.computeIfAbsent(dn, key -> new UserEntry());
        // Groups often keep listing a deleted member.
        LdapOperation<AccessResult> operation =
                connection -> AccessResult.of(query.test(connection) && !checkRevoked(dn, entry, connection));
        return servers.submit(request -> {
            AccessResult result = run(request, identity, entry, operation, notes);
            // The refusal may have been temporary, as in a lockout. Try again before the client is refused.
            return result == AccessResult.UNVERIFIABLE && isAwaited && binder.tryEndBackoff(identity)
                    ? run(request, identity, entry, operation, notes)
                    : result;
        });
    }

    private static AccessResult run(
            Request request,
            Identity identity,
            UserEntry entry,
            LdapOperation<AccessResult> operation,
            Consumer<String> notes) {
        try {
            return request.call(Purpose.SEARCH, identity, operation);
        } catch (RejectedException e) {
            notes.accept(e.reason());
            if (e.isAccountRevoked()) {
                return AccessResult.DENIED;
            }
            synchronized (entry) {
                return request.callRetained(identity, operation).orElse(AccessResult.UNVERIFIABLE);
            }
        }
    }

    private boolean checkRevoked(String dn, UserEntry entry, Connection connection) {
        long now = clock.getAsLong();
        Long readAtMillis = entry.readAtMillis;
        if (readAtMillis == null || entry.isRevoked() || Math.abs(now - readAtMillis) >= ENTRY_TTL_MILLIS) {
            EntryState state = connection.readEntryState(dn, now);
            if (state == EntryState.ENABLED) {
                entry.wasEnabled = true;
            }
            if (state == EntryState.ENABLED || state == EntryState.DISABLED) {
                entry.wasSeen = true;
            }
            if (state != EntryState.UNKNOWN) {
                entry.state = state;
            }
            entry.readAtMillis = now;
        }
        return entry.isRevoked();
    }

    /** Returns what has happened to the user's account since the login, or null if nothing is known. */
    @Nullable
    String describeAccountChange(String dn, Identity identity) {
        UserEntry entry = entries.get(dn);
        if (entry != null && entry.isRevoked()) {
            return entry.state == EntryState.MISSING
                    ? "the user's entry is no longer in the directory"
                    : "the user's account is disabled or has expired";
        }
        return identity.isUser() && binder.isRefused(identity)
                ? "the directory no longer accepts the password of this login. Log in again"
                : null;
    }
}
