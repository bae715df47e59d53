package io.leveret.node.broker.auth;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A source of users and their rights, as {@code auth_backends} names them. Any thread, and no method blocks.
 *
 * <p>A stage fails with {@link BackendUnavailableException} when the backend cannot tell, which is never a refusal.
 * {@link ResilientAuthBackend} adds the overall timeout, the sharing of equal requests, the cache and the health state.
 *
 * <p>{@code notes} takes sentences for {@code explain_login}. Neither they nor a reason may contain a password or token.
 */
public interface AuthBackend extends AutoCloseable {
    String INTERNAL = "internal";
    String LDAP = "ldap";
    String HTTP = "http";
    String OAUTH2 = "oauth2";

    /** One of the constants. */
    String name();

    /** @param password null if the client's certificate has proven the name */
    CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes);

    /** The account of a user whom another backend has authenticated with this password. */
    default CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return authenticate(user, password, notes);
    }

    /** What an account may do. This backend has made the account, perhaps on another node. */
    Authorizer authorizerFor(Account account);

    /** Fails if the backend's server is not usable now. It needs no user. */
    CompletionStage<Void> probe();

    /** The longest that a stage takes, over all servers. */
    Duration timeout();

    /** Whether logins need no server as a rule, so they are tried during an outage and never cached. */
    default boolean worksOffline() {
        return false;
    }

    /** Whether answers depend on {@link AccessCheck#peerHost}. Otherwise clients at different addresses share them. */
    default boolean usesPeerHost() {
        return false;
    }

    @Override
    default void close() {}
}
