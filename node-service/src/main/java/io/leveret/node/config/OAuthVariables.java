package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.Values;
import io.leveret.model.settings.ErlangTerm;
import io.leveret.node.broker.auth.BackendSettings;
import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.broker.auth.oauth.OAuthBackend;
import io.leveret.node.broker.auth.oauth.OAuthSettings;
import io.leveret.node.broker.auth.oauth.ResourceServer;
import io.leveret.node.broker.auth.oauth.ResourceServer.KeyConfig;
import io.leveret.node.broker.auth.oauth.ResourceServer.Provider;
import io.leveret.node.broker.auth.oauth.SigningKey;
import io.leveret.node.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the settings of the OAuth 2 backend. A resource server inherits each setting that it does not have. */
final class OAuthVariables {
    private static final String ID = "LEVERET_OAUTH2_RESOURCE_SERVER_ID";
    private static final String ISSUER = "LEVERET_OAUTH2_ISSUER";
    private static final String JWKS = "LEVERET_OAUTH2_JWKS_URL";
    private static final String ALGORITHMS = "LEVERET_OAUTH2_ALGORITHMS";
    private static final String PROVIDERS = "LEVERET_OAUTH2_PROVIDERS";
    /** A blank variable counts as unset. */
    private static final String NO_PREFIX = "''";

    /** The variables of the options of {@link ClientTls}. */
    private static final Map<String, String> TLS = Map.of(
            "verify", "LEVERET_OAUTH2_TLS_VERIFY",
            "cacertfile", "LEVERET_OAUTH2_CA",
            "depth", "LEVERET_OAUTH2_TLS_DEPTH");

    private final EnvironmentSettings settings;
    private final Map<String, Provider> providers = new HashMap<>();
    private final Provider topProvider;
    private final KeyConfig topKeys;

    private OAuthVariables(EnvironmentSettings settings) {
        this.settings = settings;
        Map<String, String> tls = new HashMap<>();
        TLS.forEach((option, variable) -> tls.compute(option, (key, absent) -> settings.given(variable)));
        https(ISSUER, settings.given(ISSUER));
        topProvider = new Provider(
                settings.given(ISSUER), https(JWKS, settings.given(JWKS)), WebTls.checked("auth_oauth2.https", tls));
        topKeys = keys(
                TermMap.read(settings, "LEVERET_OAUTH2_SIGNING_KEYS"),
                settings.given("LEVERET_OAUTH2_DEFAULT_KEY"),
                algorithms(ALGORITHMS, settings.words(ALGORITHMS, String.join(",", SigningKey.ALGORITHMS))));
        TermMap named = TermMap.read(settings, PROVIDERS);
        if (named != null) {
            named.maps().forEach((name, each) -> providers.put(name, provider(each)));
        }
    }

    static BackendSettings read(EnvironmentSettings settings) {
        OAuthSettings read = new OAuthVariables(settings).all();
        return clock -> new OAuthBackend(read, clock);
    }

    private OAuthSettings all() {
        Map<String, ResourceServer> servers = new HashMap<>();
        TermMap others = TermMap.read(settings, "LEVERET_OAUTH2_RESOURCE_SERVERS");
        if (others != null) {
            others.maps().forEach((name, each) -> {
                String id = each.text("id", name);
                servers.put(id, server(id, each));
            });
        }
        String id = settings.given(ID);
        ResourceServer top = id == null ? null : server(id, new TermMap(ID, Map.of()));
        if (top != null) {
            servers.put(top.id(), top);
        } else if (servers.isEmpty()) {
            throw new ConfigException(
                    "the backend oauth2 needs the audience of its tokens: set auth_oauth2.resource_server_id or " + ID);
        }
        return new OAuthSettings(
                Map.copyOf(servers),
                isOn("LEVERET_OAUTH2_VERIFY_AUD") ? null : top,
                Set.copyOf(settings.words("LEVERET_OAUTH2_OTHER_ISSUERS", "none")),
                isOn("LEVERET_OAUTH2_REQUIRE_EXPIRY"));
    }

    private boolean isOn(String variable) {
        return settings.given(variable) == null || settings.flag(variable);
    }

    private ResourceServer server(String id, TermMap own) {
        // As in RabbitMQ, verify_aud and additional_scopes_key have no effect here.
        own.withOnly(
                "id",
                "resource_server_type",
                "scope_prefix",
                "extra_scopes_source",
                "additional_scopes_key",
                "scope_aliases",
                "preferred_username_claims",
                "verify_aud",
                "key_config",
                "oauth_provider_id");
        String prefix = own.text("scope_prefix", settings.text("LEVERET_OAUTH2_SCOPE_PREFIX", id + "."));
        TermMap aliases = own.map("scope_aliases");
        TermMap keys = own.map("key_config");
        ResourceServer server = new ResourceServer(
                id,
                own.text("resource_server_type", settings.text("LEVERET_OAUTH2_RESOURCE_SERVER_TYPE", "")),
                prefix.equals(NO_PREFIX) ? "" : prefix,
                own.text("extra_scopes_source", settings.text("LEVERET_OAUTH2_ADDITIONAL_SCOPES_KEY", "")),
                aliases(aliases == null ? TermMap.read(settings, "LEVERET_OAUTH2_SCOPE_ALIASES") : aliases),
                own.texts("preferred_username_claims", settings.words("LEVERET_OAUTH2_USERNAME_CLAIMS", "none")),
                keys == null ? topKeys : keys(keys),
                provider(own.text("oauth_provider_id", settings.text("LEVERET_OAUTH2_DEFAULT_PROVIDER", ""))));
        if (server.keys().byId().isEmpty() && !server.provider().publishesKeys()) {
            throw new ConfigException("the resource server '" + id + "' has no signing keys: set auth_oauth2.issuer ("
                    + ISSUER + "), auth_oauth2.jwks_url or auth_oauth2.signing_keys");
        }
        return server;
    }

    private static @Nullable Map<String, List<String>> aliases(@Nullable TermMap written) {
        if (written == null) {
            return null;
        }
        Map<String, List<String>> aliases = new HashMap<>();
        written.entries().keySet().forEach(each -> aliases.put(each, written.texts(each, List.of())));
        return aliases;
    }

    private Provider provider(String name) {
        Provider provider = name.isEmpty() ? topProvider : providers.get(name);
        if (provider == null) {
            throw new ConfigException(
                    "the OAuth 2 provider '" + name + "' is not in auth_oauth2.oauth_providers (" + PROVIDERS + ")");
        }
        return provider;
    }

    private static Provider provider(TermMap own) {
        own.withOnly("issuer", "jwks_uri", "https", "token_endpoint", "authorization_endpoint", "end_session_endpoint");
        Map<String, String> options = new HashMap<>();
        TermMap tls = own.map("https");
        if (tls != null) {
            tls.withOnly(
                    "verify",
                    "peer_verification",
                    "cacertfile",
                    "depth",
                    "hostname_verification",
                    "crl_check",
                    "fail_if_no_peer_cert");
            if (!tls.text("crl_check", "false").equals("false")) {
                throw new ConfigException(tls.where()
                        + ", crl_check: revocation lists are not checked, so revoked certificates would be accepted");
            }
            tls.entries().keySet().forEach(each -> options.put(each, tls.text(each, "")));
            options.putIfAbsent("verify", tls.text("peer_verification", "verify_peer"));
        }
        https(own.where() + ", issuer", own.text("issuer"));
        return new Provider(
                own.text("issuer"),
                https(own.where() + ", jwks_uri", own.text("jwks_uri")),
                WebTls.checked(own.where() + ", https", options));
    }

    private static @Nullable WebAddress https(String where, @Nullable String url) {
        try {
            return url == null ? null : WebAddress.parseHttps(url);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(where + ": " + e.getMessage());
        }
    }

    private static KeyConfig keys(TermMap own) {
        own.withOnly("signing_keys", "default_key", "algorithms");
        return keys(
                own.map("signing_keys"),
                own.text("default_key"),
                algorithms(own.where(), own.texts("algorithms", SigningKey.ALGORITHMS)));
    }

    private static KeyConfig keys(@Nullable TermMap written, @Nullable String defaultId, Set<String> algorithms) {
        Map<String, SigningKey> keys = new HashMap<>();
        if (written != null) {
            written.entries().forEach((id, term) -> keys.put(id, key(written.where() + ", key '" + id + "'", term)));
        }
        return new KeyConfig(Map.copyOf(keys), defaultId, algorithms);
    }

    private static Set<String> algorithms(String where, List<String> names) {
        for (String each : names.isEmpty() ? List.of("none") : names) {
            if (!SigningKey.ALGORITHMS.contains(each)) {
                throw new ConfigException(
                        where + ": " + Values.invalid("algorithm", each, String.join(", ", SigningKey.ALGORITHMS)));
            }
        }
        return Set.copyOf(names);
    }

    private static SigningKey key(String where, ErlangTerm term) {
        List<ErlangTerm> pair = term instanceof ErlangTerm.Tuple tuple ? tuple.elements() : List.of();
        ErlangTerm value = pair.size() == 2 ? pair.get(1) : term;
        try {
            return switch (pair.size() == 2 ? pair.get(0).word() : "") {
                case "pem_file" -> SigningKey.parse(Files.readString(Path.of(value.word())));
                case "pem", "json" -> SigningKey.parse(value.word());
                case "map" -> {
                    Map<String, String> jwk = new HashMap<>();
                    TermMap.of(where, value).entries().forEach((field, each) -> jwk.put(field, each.word()));
                    yield SigningKey.ofJwk(jwk);
                }
                default ->
                    throw new ConfigException(
                            where + ": expected {pem_file, Path}, {pem, Text}, {json, Text} or {map, Map}");
            };
        } catch (IOException e) {
            throw new ConfigException(where + ": " + Causes.cannotRead(value.word(), e));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(where + ": " + e.getMessage());
        }
    }
}
