package io.leveret.node.broker.auth.oauth;

import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.broker.auth.httpclient.WebClient;
import io.leveret.node.tls.TlsProtocols;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a provider's JWKS and its OpenID Connect discovery document. Blocking. Thread-safe, except that calls of
 * {@link #fetch} must not overlap.
 */
final class JwksFetcher {
    static final int MAX_BODY_BYTES = 1 << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final ResourceServer.Provider provider;
    private final WebClient client;
    /** The URL of the last successful fetch. It is rediscovered after a failure, because it may have changed. */
    private @Nullable WebAddress discoveredAddress;

    private volatile @Nullable List<String> discoveredIssuers;

    JwksFetcher(ResourceServer.Provider provider) {
        this.provider = provider;
        this.client = new WebClient(
                AuthBackend.OAUTH2,
                provider.tls().requestConfigurer(TlsProtocols.VERSIONS),
                CONNECT_TIMEOUT,
                READ_TIMEOUT,
                MAX_BODY_BYTES);
    }

    /** Fetches the public signing keys, keyed by id. */
    Map<String, SigningKey> fetch() {
        WebAddress knownAddress = provider.jwks() == null ? discoveredAddress : provider.jwks();
        discoveredAddress = null;
        WebAddress address = knownAddress == null ? discoverJwksAddress() : knownAddress;
        if (!(fetchObject(address).get("keys") instanceof List<?> publishedKeys)) {
            throw unavailable(address + " did not return a JWKS");
        }
        discoveredAddress = address;
        Map<String, SigningKey> keys = new HashMap<>();
        for (Object item : publishedKeys) {
            if (item instanceof Map<?, ?> jwk && jwk.get("kid") instanceof String id && !"enc".equals(jwk.get("use"))) {
                try {
                    SigningKey key = SigningKey.ofJwk(jwk);
                    // Ignore symmetric keys: anyone who can read a published secret can sign with it.
                    if (!key.isSymmetric()) {
                        keys.put(id, key);
                    }
                } catch (IllegalArgumentException e) {
                    // Skip this key. The others are still usable.
                }
            }
        }
        return keys;
    }

    /** Returns the provider's names in the last discovery document, or null if none has been read. */
    @Nullable
    List<String> discoveredIssuers() {
        return discoveredIssuers;
    }

    /** Fetches the discovery document, and records the issuers in it. */
    Map<String, Object> discover() {
        Map<String, Object> document = fetchObject(Objects.requireNonNull(provider.discovery()));
        // AD FS has a separate issuer for access tokens.
        discoveredIssuers = Stream.of("issuer", "access_token_issuer")
                .flatMap(field -> Claims.strings(document.get(field)).stream())
                .toList();
        return document;
    }

    private WebAddress discoverJwksAddress() {
        WebAddress address = Objects.requireNonNull(provider.discovery());
        if (!(discover().get("jwks_uri") instanceof String jwks)) {
            throw unavailable(address + " did not return a discovery document with a jwks_uri");
        }
        try {
            // Even if plain HTTP is allowed, only the operator may choose it, and not a provider that uses HTTPS.
            return ResourceServer.Provider.isHttps(address) ? WebAddress.parseHttps(jwks) : WebAddress.parse(jwks);
        } catch (IllegalArgumentException e) {
            throw unavailable("the jwks_uri from " + address + " is an " + e.getMessage());
        }
    }

    /** Returns the JSON object at this address, or an empty map if the response is something else. */
    private Map<String, Object> fetchObject(WebAddress address) {
        WebClient.Response response = client.get(address);
        if (response.status() != 200) {
            throw unavailable("HTTP " + response.status() + " from " + address);
        }
        return Objects.requireNonNullElse(Claims.parse(response.body()), Map.of());
    }

    private static BackendUnavailableException unavailable(String reason) {
        return new BackendUnavailableException(AuthBackend.OAUTH2, reason);
    }
}
