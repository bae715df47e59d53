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
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the OAuth 2 backend's settings. Each resource server uses the top-level value of any setting it omits. */
final class OAuthVariables {
    private static final String RESOURCE_SERVER_ID = "LEVERET_OAUTH2_RESOURCE_SERVER_ID";
    private static final String EXPIRY_GRACE = "LEVERET_AUTH_EXPIRY_GRACE_SECONDS";
    private static final String ISSUER = "LEVERET_OAUTH2_ISSUER";
    private static final String JWKS = "LEVERET_OAUTH2_JWKS_URL";
    private static final String ALGORITHMS = "LEVERET_OAUTH2_ALGORITHMS";
    private static final String PROVIDERS = "LEVERET_OAUTH2_PROVIDERS";
    /** The value that configures an empty scope prefix. Needed because a blank variable counts as unset. */
    private static final String NO_PREFIX = "''";

    /** Maps each {@link ClientTls} option to its environment variable. */
    private static final Map<String, String> TLS_VARIABLES = Map.of(
            "verify", "LEVERET_OAUTH2_TLS_VERIFY",
            "cacertfile", "LEVERET_OAUTH2_CA",
            "depth", "LEVERET_OAUTH2_TLS_DEPTH");

    private final EnvironmentSettings env;
    private final Map<String, Provider> providers = new HashMap<>();
    private final Provider defaultProvider;
    private final KeyConfig defaultKeys;

    private OAuthVariables(EnvironmentSettings env) {
        this.env = env;
        Map<String, String> tls = new HashMap<>();
        TLS_VARIABLES.forEach((option, variable) -> tls.compute(option, (key, previous) -> env.optional(variable)));
        parseHttpsUrl(ISSUER, env.optional(ISSUER));
        defaultProvider = new Provider(
                env.optional(ISSUER), parseHttpsUrl(JWKS, env.optional(JWKS)), WebTls.load("auth_oauth2.https", tls));
        defaultKeys = keys(
                TermMap.read(env, "LEVERET_OAUTH2_SIGNING_KEYS"),
                env.optional("LEVERET_OAUTH2_DEFAULT_KEY"),
                validateAlgorithms(ALGORITHMS, env.list(ALGORITHMS, String.join(",", SigningKey.ALGORITHMS))));
        TermMap namedProviders = TermMap.read(env, PROVIDERS);
        if (namedProviders != null) {
            namedProviders.nestedMaps().forEach((name, map) -> providers.put(name, provider(map)));
        }
    }

    static BackendSettings read(EnvironmentSettings env) {
        OAuthSettings oauth = new OAuthVariables(env).readAll();
        return clock -> new OAuthBackend(oauth, clock);
    }

    /** Returns how long a connection stays open after its token has expired, or null if it is never closed. */
    static @Nullable Duration expiryGrace(EnvironmentSettings env) {
        try {
            return "never".equals(env.optional(EXPIRY_GRACE)) ? null : env.seconds(EXPIRY_GRACE, 30, 0, 3_600);
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + ". To keep such connections open, set it to never");
        }
    }

    private OAuthSettings readAll() {
        Map<String, ResourceServer> servers = new HashMap<>();
        TermMap additionalServers = TermMap.read(env, "LEVERET_OAUTH2_RESOURCE_SERVERS");
        if (additionalServers != null) {
            additionalServers.nestedMaps().forEach((name, map) -> {
                String id = map.string("id", name);
                servers.put(id, readServer(id, map));
            });
        }
        String id = env.optional(RESOURCE_SERVER_ID);
        ResourceServer defaultServer = id == null ? null : readServer(id, new TermMap(RESOURCE_SERVER_ID, Map.of()));
        if (defaultServer != null) {
            servers.put(defaultServer.id(), defaultServer);
        } else if (servers.isEmpty()) {
            throw new ConfigException(
                    "the backend oauth2 needs the audience of its tokens: set auth_oauth2.resource_server_id or "
                            + RESOURCE_SERVER_ID);
        }
        return new OAuthSettings(
                Map.copyOf(servers),
                flagOrTrue("LEVERET_OAUTH2_VERIFY_AUD") ? null : defaultServer,
                Set.copyOf(env.list("LEVERET_OAUTH2_OTHER_ISSUERS", "none")),
                flagOrTrue("LEVERET_OAUTH2_REQUIRE_EXPIRY"));
    }

    private boolean flagOrTrue(String variable) {
        return env.optional(variable) == null || env.flag(variable);
    }

    private ResourceServer readServer(String id, TermMap config) {
        // As in RabbitMQ, verify_aud and additional_scopes_key are accepted but ignored per resource server.
        config.allowOnly(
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
        String prefix = config.string("scope_prefix", env.string("LEVERET_OAUTH2_SCOPE_PREFIX", id + "."));
        TermMap aliases = config.map("scope_aliases");
        TermMap keys = config.map("key_config");
        ResourceServer server = new ResourceServer(
                id,
                config.string("resource_server_type", env.string("LEVERET_OAUTH2_RESOURCE_SERVER_TYPE", "")),
                prefix.equals(NO_PREFIX) ? "" : prefix,
                config.string("extra_scopes_source", env.string("LEVERET_OAUTH2_ADDITIONAL_SCOPES_KEY", "")),
                aliases(aliases == null ? TermMap.read(env, "LEVERET_OAUTH2_SCOPE_ALIASES") : aliases),
                config.strings("preferred_username_claims", env.list("LEVERET_OAUTH2_USERNAME_CLAIMS", "none")),
                keys == null ? defaultKeys : keys(keys),
                provider(config.string("oauth_provider_id", env.string("LEVERET_OAUTH2_DEFAULT_PROVIDER", ""))));
        if (server.keys().byId().isEmpty() && !server.provider().publishesKeys()) {
            throw new ConfigException("the resource server '" + id + "' has no signing keys: set auth_oauth2.issuer ("
                    + ISSUER + "), auth_oauth2.jwks_url or auth_oauth2.signing_keys");
        }
        return server;
    }

    private static @Nullable Map<String, List<String>> aliases(@Nullable TermMap configured) {
        if (configured == null) {
            return null;
        }
        Map<String, List<String>> aliases = new HashMap<>();
        configured.entries().keySet().forEach(alias -> aliases.put(alias, configured.strings(alias, List.of())));
        return aliases;
    }

    private Provider provider(String name) {
        Provider provider = name.isEmpty() ? defaultProvider : providers.get(name);
        if (provider == null) {
            throw new ConfigException(
                    "the OAuth 2 provider '" + name + "' is not in auth_oauth2.oauth_providers (" + PROVIDERS + ")");
        }
        return provider;
    }

    private static Provider provider(TermMap config) {
        config.allowOnly(
                "issuer", "jwks_uri", "https", "token_endpoint", "authorization_endpoint", "end_session_endpoint");
        Map<String, String> options = new HashMap<>();
        TermMap tls = config.map("https");
        if (tls != null) {
            tls.allowOnly(
                    "verify",
                    "peer_verification",
                    "cacertfile",
                    "depth",
                    "hostname_verification",
                    "crl_check",
                    "fail_if_no_peer_cert");
            if (!tls.string("crl_check", "false").equals("false")) {
                throw new ConfigException(tls.settingName()
                        + ", crl_check: revocation lists are not checked, so revoked certificates would be accepted");
            }
            tls.entries().keySet().forEach(key -> options.put(key, tls.string(key, "")));
            options.putIfAbsent("verify", tls.string("peer_verification", "verify_peer"));
        }
        parseHttpsUrl(config.settingName() + ", issuer", config.string("issuer"));
        return new Provider(
                config.string("issuer"),
                parseHttpsUrl(config.settingName() + ", jwks_uri", config.string("jwks_uri")),
                WebTls.load(config.settingName() + ", https", options));
    }

    private static @Nullable WebAddress parseHttpsUrl(String setting, @Nullable String url) {
        try {
            return url == null ? null : WebAddress.parseHttps(url);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(setting + ": " + e.getMessage());
        }
    }

    private static KeyConfig keys(TermMap config) {
        config.allowOnly("signing_keys", "default_key", "algorithms");
        return keys(
                config.map("signing_keys"),
                config.string("default_key"),
                validateAlgorithms(config.settingName(), config.strings("algorithms", SigningKey.ALGORITHMS)));
    }

    private static KeyConfig keys(@Nullable TermMap map, @Nullable String defaultId, Set<String> algorithms) {
        Map<String, SigningKey> keys = new HashMap<>();
        if (map != null) {
            map.entries().forEach((id, term) -> keys.put(id, parseKey(map.settingName() + ", key '" + id + "'", term)));
        }
        return new KeyConfig(Map.copyOf(keys), defaultId, algorithms);
    }

    private static Set<String> validateAlgorithms(String setting, List<String> names) {
        for (String name : names.isEmpty() ? List.of("none") : names) {
            if (!SigningKey.ALGORITHMS.contains(name)) {
                throw new ConfigException(
                        setting + ": " + Values.invalid("algorithm", name, String.join(", ", SigningKey.ALGORITHMS)));
            }
        }
        return Set.copyOf(names);
    }

    private static SigningKey parseKey(String setting, ErlangTerm term) {
        List<ErlangTerm> pair = term instanceof ErlangTerm.Tuple tuple ? tuple.elements() : List.of();
        ErlangTerm value = pair.size() == 2 ? pair.get(1) : term;
        try {
            return switch (pair.size() == 2 ? pair.get(0).word() : "") {
                case "pem_file" -> SigningKey.parse(Files.readString(Path.of(value.word())));
                case "pem", "json" -> SigningKey.parse(value.word());
                case "map" -> {
                    Map<String, String> jwk = new HashMap<>();
                    TermMap.of(setting, value).entries().forEach((field, item) -> jwk.put(field, item.word()));
                    yield SigningKey.ofJwk(jwk);
                }
                default ->
                    throw new ConfigException(
                            setting + ": expected {pem_file, Path}, {pem, Text}, {json, Text} or {map, Map}");
            };
        } catch (IOException e) {
            throw new ConfigException(setting + ": " + Causes.cannotRead(value.word(), e));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(setting + ": " + e.getMessage());
        }
    }
}
