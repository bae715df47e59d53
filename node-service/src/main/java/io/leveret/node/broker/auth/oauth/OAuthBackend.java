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
 * Authenticates with a JWT as the password, and ignores the user name. Token validation and key fetches use separate
 * thread pools, so an unresponsive provider does not delay tokens whose key is cached. Thread-safe.
 */
public final class OAuthBackend implements AuthBackend {
    private static final Pattern JWT = Pattern.compile("[\\w=-]++\\.[\\w=-]++\\.[\\w=-]*+");
    /** Login timeout, below the AMQP handshake's 10 seconds. A slower key fetch continues in the background. */
    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    private final OAuthSettings settings;
    private final LongSupplier currentTimeMillis;
    private final BackendWorkers validators = new BackendWorkers(OAUTH2, "auth-tokens", 2);
    private final BackendWorkers fetchers;
    private final Map<Provider, JwksCache> keyCaches = new HashMap<>();
    private final Map<Provider, IssuerVerifier> issuerVerifiers = new HashMap<>();

    public OAuthBackend(OAuthSettings settings, LongSupplier currentTimeMillis) {
        this.settings = settings;
        this.currentTimeMillis = currentTimeMillis;
        List<Provider> providers = settings.servers().values().stream()
                .map(ResourceServer::provider)
                .distinct()
                .toList();
        // Each provider has at most one key fetch and one discovery in progress.
        BackendWorkers workers = new BackendWorkers(OAUTH2, "auth-keys", Math.max(1, 2 * providers.size()));
        fetchers = workers;
        for (Provider provider : providers) {
            JwksFetcher fetcher = new JwksFetcher(provider);
            if (provider.publishesKeys()) {
                keyCaches.put(provider, new JwksCache(() -> workers.supply(fetcher::fetch), currentTimeMillis));
            }
            if (provider.issuer() != null) {
                issuerVerifiers.put(provider, new IssuerVerifier(provider, fetcher, workers, currentTimeMillis));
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
        return validators
                .supply(() -> new Token(text, settings, currentTimeMillis.getAsLong()))
                .thenCompose(token -> findKey(token)
                        .thenCompose(key -> validators.supply(() -> token.verify(key, notes)))
                        .thenCompose(account -> verifyIssuer(token).thenApply(ignored -> account)))
                .handle(OAuthBackend::toLoginResult);
    }

    /** As in RabbitMQ, a token that is only used for authorization grants no tags. */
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

    private CompletionStage<SigningKey> findKey(Token token) {
        SigningKey configuredKey = token.server().keys().byId().get(token.keyId());
        if (configuredKey != null) {
            return CompletableFuture.completedFuture(configuredKey);
        }
        String prefix = "the token's key " + Claims.quote(token.keyId()) + " is not among ";
        JwksCache keyCache = keyCaches.get(token.server().provider());
        if (keyCache == null) {
            throw new InvalidTokenException(prefix + "auth_oauth2.signing_keys");
        }
        return keyCache.find(token.keyId())
                .thenApply(
                        key -> key.orElseThrow(() -> new InvalidTokenException(prefix + "the provider's public keys")));
    }

    /** Runs after the signature check, so that only the provider's own tokens can trigger a discovery. */
    private CompletionStage<?> verifyIssuer(Token token) {
        IssuerVerifier verifier = issuerVerifiers.get(token.server().provider());
        return verifier == null ? CompletableFuture.completedFuture(token) : verifier.verify(token.issuer());
    }

    private static CompletionStage<LoginResult> refused(String reason) {
        return CompletableFuture.completedFuture(new LoginResult.Refused(reason));
    }

    private static LoginResult toLoginResult(Account account, @Nullable Throwable failure) {
        if (failure == null) {
            return new LoginResult.Accepted(account);
        } else if (Causes.unwrap(failure) instanceof InvalidTokenException invalid) {
            return new LoginResult.Refused(String.valueOf(invalid.getMessage()));
        }
        throw new CompletionException(Causes.unwrap(failure));
    }

    @Override
    public Authorizer authorizerFor(Account account) {
        return new TokenAuthorizer(account.state());
    }

    @Override
    public CompletionStage<Void> probe() {
        return CompletableFuture.allOf(
                keyCaches.values().stream().map(JwksCache::refresh).toArray(CompletableFuture<?>[]::new));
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
        validators.close();
        fetchers.close();
    }
}
