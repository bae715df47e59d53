package io.leveret.node.broker.auth;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A source of users and their permissions, as listed in {@code auth_backends}. Thread-safe and non-blocking.
 *
 * <p>A stage fails with {@link BackendUnavailableException} if the backend cannot decide, which is distinct from a
 * refusal. {@link ResilientAuthBackend} adds the overall timeout, request coalescing, caching and health tracking.
 *
 * <p>{@code notes} collects diagnostic messages for {@code explain_login}. Neither notes nor reasons may contain a
 * password or token.
 */
public interface AuthBackend extends AutoCloseable {
    String INTERNAL = "internal";
    String LDAP = "ldap";
    String HTTP = "http";
    String OAUTH2 = "oauth2";

    /** Returns the backend's name, which is one of the constants in this interface. */
    String name();

    /** @param password null if the client was authenticated by its certificate */
    CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes);

    /** Returns the account of a user whom another backend has authenticated with this password. */
    default CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return authenticate(user, password, notes);
    }

    /** Calls {@link #authenticate} or {@link #authorize}. A backend that uses the vhost overrides this method. */
    default CompletionStage<LoginResult> logIn(LoginRequest request, Consumer<String> notes) {
        return request.isAuthentication()
                ? authenticate(request.user(), request.password(), notes)
                : authorize(request.user(), request.password(), notes);
    }

    /** Returns the authorizer for an account that this backend has created, possibly on another node. */
    Authorizer authorizerFor(Account account);

    /** Checks the health of the backend's server without logging in a user. Fails if the server is unusable. */
    CompletionStage<Void> probe();

    /** Returns the maximum time that a request may take, across all servers. */
    Duration timeout();

    /** Returns whether logins usually need no server. Such logins are still tried in an outage, and never cached. */
    default boolean worksOffline() {
        return false;
    }

    /** Returns whether decisions depend on the client's address. If not, the address is left out of cache keys. */
    default boolean usesPeerHost() {
        return false;
    }

    @Override
    default void close() {}
}
