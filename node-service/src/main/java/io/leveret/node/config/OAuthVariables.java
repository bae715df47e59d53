package io.leveret.node.config;

import io.leveret.model.settings.ErlangTerm;
import io.leveret.model.settings.OAuthProviderSettings;
import io.leveret.node.broker.auth.BackendSettings;
import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.broker.auth.oauth.OAuthBackend;
import io.leveret.node.broker.auth.oauth.OAuthSettings;
import io.leveret.node.broker.auth.oauth.ResourceServer;
import io.leveret.node.broker.auth.oauth.ResourceServer.KeyConfig;
import io.leveret.node.broker.auth.oauth.ResourceServer.Provider;
import io.leveret.node.tls.ClientTls;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the OAuth 2 backend's settings. Each resource server uses the top-level value of any setting it omits. A setting
 * that RabbitMQ ignores, or with which it starts but refuses tokens, only causes a warning.
 */
final class OAuthVariables {
    private static final Logger LOG = LoggerFactory.getLogger(OAuthVariables.class);

    private static final String RESOURCE_SERVER_ID = "LEVERET_OAUTH2_RESOURCE_SERVER_ID";
    private static final String EXPIRY_GRACE = "LEVERET_AUTH_EXPIRY_GRACE_SECONDS";
    /** The value that configures an empty scope prefix. Needed because a blank variable counts as unset. */
    private static final String NO_PREFIX = "''";

    /** As in RabbitMQ, verify_aud and additional_scopes_key are accepted but ignored per resource server. */
    private static final List<String> SERVER_KEYS = List.of(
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

    private static final List<String> PROVIDER_KEYS = List.of(
            "issuer",
            "jwks_uri",
            "token_endpoint",
            "authorization_endpoint",
            "end_session_endpoint",
            "discovery_endpoint_path",
            "discovery_endpoint_params",
            "signing_keys",
            "default_key",
            "algorithms",
            "https.verify",
            "https.cacertfile",
            "https.depth",
            "https.hostname_verification",
            "https.crl_check",
            "https.fail_if_no_peer_cert");

    private final EnvironmentSettings env;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final SigningKeyVariables signingKeys = new SigningKeyVariables(warnings::add);
    private final Map<String, KeySource> providers = new HashMap<>();
    private final KeyConfig topLevelKeys;

    /** A provider, and the static keys of the resource servers that have no {@code key_config}. */
    private record KeySource(Provider provider, KeyConfig keys, boolean isDefined) {}

    private OAuthVariables(EnvironmentSettings env) {
        this.env = env;
        topLevelKeys = signingKeys.readTopLevel(env);
    }

    static BackendSettings read(EnvironmentSettings env) {
        OAuthVariables variables = new OAuthVariables(env);
        OAuthSettings oauth = variables.readAll();
        return clock -> {
            variables.warnings.forEach(warning -> LOG.warn("{}", warning));
            return new OAuthBackend(oauth, clock);
        };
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
            warnings.add("the backend oauth2 refuses all tokens, because it has no audience: set"
                    + " auth_oauth2.resource_server_id or " + RESOURCE_SERVER_ID);
        }
        return new OAuthSettings(
                Map.copyOf(servers),
                flagOrTrue("LEVERET_OAUTH2_VERIFY_AUD") ? null : defaultServer,
                flagOrTrue("LEVERET_OAUTH2_REQUIRE_EXPIRY"));
    }

    private boolean flagOrTrue(String variable) {
        return env.optional(variable) == null || env.flag(variable);
    }

    private String variable(String name) {
        return env.string(name, "");
    }

    private void warnUnknown(String setting, Set<String> keys, List<String> known) {
        keys.stream()
                .filter(key -> !known.contains(key))
                .forEach(key -> warnings.add(setting + ", " + key + ": unknown, and without effect (expected "
                        + String.join(", ", known) + ")"));
    }

    private ResourceServer readServer(String id, TermMap config) {
        warnUnknown(config.settingName(), config.entries().keySet(), SERVER_KEYS);
        String prefix = config.string("scope_prefix", env.string("LEVERET_OAUTH2_SCOPE_PREFIX", id + "."));
        TermMap aliases = config.map("scope_aliases");
        TermMap keys = config.map("key_config");
        if (keys != null) {
            warnUnknown(keys.settingName(), keys.entries().keySet(), SigningKeyVariables.KEYS);
        }
        KeySource source = providers.computeIfAbsent(
                config.string("oauth_provider_id", variable(OAuthProviderSettings.DEFAULT_PROVIDER)),
                this::readProvider);
        KeyConfig staticKeys = keys == null ? source.keys() : signingKeys.read(keys, SigningKeyVariables.NO_KEYS);
        ResourceServer server = new ResourceServer(
                id,
                config.string("resource_server_type", variable("LEVERET_OAUTH2_RESOURCE_SERVER_TYPE")),
                prefix.equals(NO_PREFIX) ? "" : prefix,
                config.string("extra_scopes_source", variable("LEVERET_OAUTH2_ADDITIONAL_SCOPES_KEY")),
                aliases(aliases == null ? TermMap.read(env, "LEVERET_OAUTH2_SCOPE_ALIASES") : aliases),
                config.strings("preferred_username_claims", env.list("LEVERET_OAUTH2_USERNAME_CLAIMS", "none")),
                // An undefined provider has no issuer, so a static key would accept the tokens of any.
                source.isDefined() ? staticKeys : SigningKeyVariables.NO_KEYS,
                source.provider());
        if (source.isDefined()
                && staticKeys.byId().isEmpty()
                && !server.provider().publishesKeys()) {
            warnings.add("the resource server '" + id + "' has no signing keys, so its tokens are refused: set"
                    + " auth_oauth2.issuer (LEVERET_OAUTH2_ISSUER), auth_oauth2.jwks_url or auth_oauth2.signing_keys");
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

    private KeySource readProvider(String name) {
        try {
            OAuthProviderSettings config = OAuthProviderSettings.find(this::variable, name);
            boolean isDefined = config != null;
            if (config == null) {
                warnings.add("the OAuth 2 provider '" + name + "' is not in auth_oauth2.oauth_providers"
                        + " (LEVERET_OAUTH2_PROVIDERS), so its tokens are refused");
                config = new OAuthProviderSettings(name, Map.of());
            }
            warnUnknown("the OAuth 2 provider '" + name + "'", config.values().keySet(), PROVIDER_KEYS);
            String issuer = config.get("issuer");
            Provider provider = new Provider(
                    issuer.isEmpty() ? null : issuer,
                    otherIssuers(name),
                    discoveryAddress(config),
                    config.get("jwks_uri").isEmpty() ? null : keyAddress(config, "jwks_uri", config.get("jwks_uri")),
                    readTls(config));
            return new KeySource(provider, readKeys(config), isDefined);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    private Set<String> otherIssuers(String provider) {
        Set<String> issuers = new HashSet<>(env.list("LEVERET_OAUTH2_OTHER_ISSUERS", "none"));
        // Browsers may reach the provider by another name than nodes do, and Keycloak puts that name into their tokens.
        String browserUrl = env.optional("LEVERET_ADMIN_OAUTH_PROVIDER_URL");
        if (browserUrl != null && provider.equals(variable(OAuthProviderSettings.DEFAULT_PROVIDER))) {
            issuers.add(browserUrl);
        }
        return Set.copyOf(issuers);
    }

    private @Nullable WebAddress discoveryAddress(OAuthProviderSettings config) {
        String issuer = config.get("issuer");
        if (issuer.contains("://")) {
            return keyAddress(config, "issuer", config.discoveryUrl(issuer));
        } else if (!issuer.isEmpty()) {
            warnings.add(config.settingName("issuer") + ": not a URL, so it is only compared with each token's iss");
        }
        return null;
    }

    /** Parses a URL that signing keys depend on. {@code key} names the setting that it is derived from. */
    private WebAddress keyAddress(OAuthProviderSettings config, String key, String url) {
        WebAddress address;
        try {
            address = WebAddress.parse(url);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(config.settingName(key) + ": " + e.getMessage());
        }
        if (!Provider.isHttps(address)) {
            String risk = config.settingName(key) + ": " + address
                    + " uses plain HTTP, so anyone who can intercept it can forge tokens. Use https://";
            if (!OAuthProviderSettings.allowsHttp(this::variable, config.get(key))) {
                throw new ConfigException(risk + ", or set " + OAuthProviderSettings.ALLOW_HTTP + "=true");
            }
            warnings.add(risk);
        }
        return address;
    }

    private ClientTls readTls(OAuthProviderSettings config) {
        String crlCheck = config.get("https.crl_check");
        String noCrls = config.settingName("https.crl_check") + ": revocation lists are not checked";
        if (crlCheck.equals("best_effort")) {
            warnings.add(noCrls);
        } else if (!crlCheck.matches("|false")) {
            throw new ConfigException(noCrls + ", so revoked certificates would be accepted");
        }
        Map<String, String> options = new HashMap<>();
        List.of("verify", "cacertfile", "depth")
                .forEach(option ->
                        options.compute(option, (key, absent) -> config.values().get("https." + option)));
        return WebTls.load(config.settingName("https"), options);
    }

    private KeyConfig readKeys(OAuthProviderSettings config) {
        Map<String, ErlangTerm> terms = new HashMap<>();
        config.values().forEach((key, value) -> {
            if (SigningKeyVariables.KEYS.contains(key)) {
                terms.put(key, value.startsWith("[") ? ErlangTerm.parse(value) : new ErlangTerm.Text(value));
            }
        });
        return signingKeys.read(new TermMap("the OAuth 2 provider '" + config.name() + "'", terms), topLevelKeys);
    }
}
