package io.leveret.node.broker.auth.oauth;

import io.leveret.model.Causes;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.httpclient.BackendWorkers;
import io.leveret.node.broker.auth.oauth.ResourceServer.Provider;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a token's issuer is one of a provider's names: a configured one, or one from its discovery document. An
 * unknown name repeats the discovery, at a limited rate. Thread-safe and non-blocking.
 */
final class IssuerVerifier {
    /** An Entra ID tenant's URL. Its v1.0 access tokens name the tenant differently, even from the v2.0 endpoint. */
    private static final Pattern ENTRA_TENANT =
            Pattern.compile("^https://login\\.microsoftonline\\.com/([0-9a-f-]{36})(/v2\\.0)?$");

    private final Provider provider;
    private final JwksFetcher fetcher;
    private final BackendWorkers workers;
    private final LongSupplier currentTimeMillis;

    /** The discovery in progress, or else the most recent one. */
    private CompletableFuture<?> discovery = CompletableFuture.completedFuture(null);

    private long startedAtMillis;

    IssuerVerifier(Provider provider, JwksFetcher fetcher, BackendWorkers workers, LongSupplier currentTimeMillis) {
        this.provider = provider;
        this.fetcher = fetcher;
        this.workers = workers;
        this.currentTimeMillis = currentTimeMillis;
    }

    /**
     * Fails with {@link InvalidTokenException} for another issuer, or with {@link BackendUnavailableException} if the
     * discovery document is needed and has never been read.
     */
    CompletionStage<?> verify(String issuer) {
        if (isKnown(issuer)) {
            return CompletableFuture.completedFuture(issuer);
        }
        return discover().handle((ignored, failure) -> requireKnown(issuer, failure));
    }

    private synchronized CompletableFuture<?> discover() {
        long now = currentTimeMillis.getAsLong();
        if (provider.discovery() != null
                && discovery.isDone()
                && Math.abs(now - startedAtMillis) >= JwksCache.MIN_FETCH_INTERVAL.toMillis()) {
            startedAtMillis = now;
            discovery = workers.supply(fetcher::discover);
        }
        return discovery;
    }

    private String requireKnown(String issuer, @Nullable Throwable failure) {
        if (isKnown(issuer)) {
            return issuer;
        }
        String reason = "the token's issuer is " + Claims.quote(issuer) + " (expected " + provider.issuer()
                + "). If that is another name of the same provider, add it to LEVERET_OAUTH2_OTHER_ISSUERS";
        if (failure != null
                && fetcher.discoveredIssuers() == null
                && Causes.unwrap(failure) instanceof BackendUnavailableException outage) {
            throw new BackendUnavailableException(
                    AuthBackend.OAUTH2, outage.reason() + ". Without discovery, " + reason);
        }
        throw new InvalidTokenException(reason);
    }

    private boolean isKnown(String issuer) {
        List<String> discovered = Objects.requireNonNullElse(fetcher.discoveredIssuers(), List.of());
        return Stream.of(Stream.ofNullable(provider.issuer()), provider.otherIssuers().stream(), discovered.stream())
                .flatMap(names -> names)
                .map(IssuerVerifier::normalize)
                .anyMatch(normalize(issuer)::equals);
    }

    private static String normalize(String issuer) {
        return ENTRA_TENANT.matcher(issuer.replaceFirst("/\\z", "")).replaceFirst("https://sts.windows.net/$1");
    }
}
