package io.leveret.node.broker.auth.oauth;

import io.leveret.model.Causes;
import io.leveret.model.control.Credentials;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.httpclient.BackendWorkers;
import io.leveret.node.broker.auth.oauth.ResourceServer.Provider;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Takes a JWT as the password, and ignores the user name. Tokens are checked on threads of their own, and keys are fetched
 * on others, so a frozen provider delays no token whose key is known. Any thread.
 */
public final class OAuthBackend implements AuthBackend {
    private static final Pattern JWT = Pattern.compile("[\\w=-]++\\.[\\w=-]++\\.[\\w=-]*+");
    /** Below the 10 seconds of the AMQP handshake. A slower fetch goes on, and serves the next login. */
    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    private final OAuthSettings settings;
    private final LongSupplier currentTimeMillis;
    private final BackendWorkers checks = new BackendWorkers(OAUTH2, "auth-tokens", 2);
    private final BackendWorkers downloads;
    private final Map<Provider, JwksCache> published = new HashMap<>();

    public OAuthBackend(OAuthSettings settings, LongSupplier currentTimeMillis) {
        this.settings = settings;
        this.currentTimeMillis = currentTimeMillis;
        BackendWorkers workers =
                new BackendWorkers(OAUTH2, "auth-keys", settings.servers().size());
        downloads = workers;
        for (ResourceServer each : settings.servers().values()) {
            if (each.provider().publishesKeys()) {
                published.computeIfAbsent(each.provider(), provider -> {
                    JwksFetcher download = new JwksFetcher(provider);
                    return new JwksCache(() -> workers.supply(download::fetch), currentTimeMillis);
                });
            }
        }
    }

    @Override
    public String name() {
        return OAUTH2;
    }

    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        if (password == null) {
            return refused("there is no token");
        } else if (password.length > Credentials.SECRET_BYTES_MAX) {
            return refused("the token is longer than " + (Credentials.SECRET_BYTES_MAX >> 10) + " KiB");
        }
        String text = new String(password, StandardCharsets.ISO_8859_1);
        if (!JWT.matcher(text).matches()) {
            return refused(Token.NOT_A_JWT);
        }
        return checks.supply(() -> new Token(text, settings, currentTimeMillis.getAsLong()))
                .thenCompose(token -> key(token).thenCompose(key -> checks.supply(() -> token.verify(key, notes))))
                .handle(OAuthBackend::result);
    }

    /** As in RabbitMQ, a token that only authorizes gives no tags. */
    @Override
    public CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return authenticate(user, password, notes).thenApply(result -> {
            if (result instanceof LoginResult.Accepted accepted) {
                Account account = accepted.account();
                return new LoginResult.Accepted(
                        new Account(account.name(), List.of(), account.expiresAtMillis(), account.state()));
            }
            return result;
        });
    }

    private CompletionStage<SigningKey> key(Token token) {
        SigningKey configured = token.server().keys().byId().get(token.keyId());
        if (configured != null) {
            return CompletableFuture.completedFuture(configured);
        }
        String unknown = "the token's key " + Claims.quoted(token.keyId()) + " is not among ";
        JwksCache keys = published.get(token.server().provider());
        if (keys == null) {
            throw new InvalidTokenException(unknown + "auth_oauth2.signing_keys");
        }
        return keys.find(token.keyId())
                .thenApply(key ->
                        key.orElseThrow(() -> new InvalidTokenException(unknown + "the provider's public keys")));
    }

    private static CompletionStage<LoginResult> refused(String reason) {
        return CompletableFuture.completedFuture(new LoginResult.Refused(reason));
    }

    private static LoginResult result(Account account, @Nullable Throwable failure) {
        if (failure == null) {
            return new LoginResult.Accepted(account);
        } else if (Causes.unwrap(failure) instanceof InvalidTokenException invalid) {
            return new LoginResult.Refused(String.valueOf(invalid.getMessage()));
        }
        throw new CompletionException(Causes.unwrap(failure));
    }

    @Override
    public Authorizer rights(Account account) {
        return new TokenAuthorizer(account.state());
    }

    @Override
    public CompletionStage<Void> probe() {
        return CompletableFuture.allOf(
                published.values().stream().map(JwksCache::refresh).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public Duration timeout() {
        return TIMEOUT;
    }

    @Override
    public boolean worksOffline() {
        return true;
    }

    @Override
    public void close() {
        checks.close();
        downloads.close();
    }
}
