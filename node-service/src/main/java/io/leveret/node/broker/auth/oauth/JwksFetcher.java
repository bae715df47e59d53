package io.leveret.node.broker.auth.oauth;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.broker.auth.httpclient.WebClient;
import io.leveret.node.tls.TlsProtocols;
import java.text.ParseException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Fetches a provider's JWKS, whose URL may come from OpenID Connect discovery. Blocking. Not thread-safe. */
final class JwksFetcher {
    static final int MAX_BODY_BYTES = 1 << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final ResourceServer.Provider provider;
    private final WebClient client;
    /** The URL of the last successful fetch. It is rediscovered after a failure, because it may have changed. */
    private @Nullable WebAddress discoveredAddress;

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
        WebAddress address = knownAddress == null ? discover() : knownAddress;
        if (!(fetchField(address, "keys") instanceof List<?> publishedKeys)) {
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

    private WebAddress discover() {
        String issuer = Objects.requireNonNull(provider.issuer()).replaceFirst("/$", "");
        WebAddress address = WebAddress.parse(issuer + "/.well-known/openid-configuration");
        if (!(fetchField(address, "jwks_uri") instanceof String jwks)) {
            throw unavailable(address + " did not return a discovery document with a jwks_uri");
        }
        try {
            return WebAddress.parseHttps(jwks);
        } catch (IllegalArgumentException e) {
            throw unavailable("the jwks_uri from " + address + " is an " + e.getMessage());
        }
    }

    private @Nullable Object fetchField(WebAddress address, String name) {
        WebClient.Response response = client.get(address);
        if (response.status() != 200) {
            throw unavailable("HTTP " + response.status() + " from " + address);
        }
        try {
            return Claims.field(JSONObjectUtils.parse(response.body()), name);
        } catch (ParseException e) {
            return null;
        }
    }

    private static BackendUnavailableException unavailable(String reason) {
        return new BackendUnavailableException(AuthBackend.OAUTH2, reason);
    }
}
