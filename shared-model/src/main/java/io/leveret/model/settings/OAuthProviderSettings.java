package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTerm.Atom;
import io.leveret.model.settings.ErlangTerm.Sequence;
import io.leveret.model.settings.ErlangTerm.Tuple;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one OAuth 2 provider, which both the node and the admin use. In each method, {@code env} returns a
 * variable's value, or an empty string. A malformed term causes an {@link IllegalArgumentException}. Deterministic.
 *
 * @param name the provider's name in {@code auth_oauth2.oauth_providers}; empty for the top-level settings
 * @param values keyed as in {@code rabbitmq.conf}, such as {@code https.cacertfile}. Lists and maps are Erlang source.
 */
public record OAuthProviderSettings(String name, Map<String, String> values) {
    public static final String ALLOW_HTTP = "LEVERET_OAUTH2_ALLOW_HTTP";
    public static final String DEFAULT_PROVIDER = "LEVERET_OAUTH2_DEFAULT_PROVIDER";

    private static final String PROVIDERS = "LEVERET_OAUTH2_PROVIDERS";
    private static final String RESOURCE_SERVERS = "LEVERET_OAUTH2_RESOURCE_SERVERS";
    private static final String DISCOVERY_PARAMS = "discovery_endpoint_params";

    private static final Map<String, String> TOP_LEVEL_VARIABLES = Map.ofEntries(
            Map.entry("issuer", "LEVERET_OAUTH2_ISSUER"),
            Map.entry("jwks_uri", "LEVERET_OAUTH2_JWKS_URL"),
            Map.entry("end_session_endpoint", "LEVERET_OAUTH2_END_SESSION_URL"),
            Map.entry("discovery_endpoint_path", "LEVERET_OAUTH2_DISCOVERY_PATH"),
            Map.entry(DISCOVERY_PARAMS, "LEVERET_OAUTH2_DISCOVERY_PARAMS"),
            Map.entry("https.verify", "LEVERET_OAUTH2_TLS_VERIFY"),
            Map.entry("https.cacertfile", "LEVERET_OAUTH2_CA"),
            Map.entry("https.depth", "LEVERET_OAUTH2_TLS_DEPTH"));

    public static OAuthProviderSettings topLevel(UnaryOperator<String> env) {
        Map<String, String> values = new LinkedHashMap<>();
        TOP_LEVEL_VARIABLES.forEach((key, variable) -> values.put(key, env.apply(variable)));
        values.values().removeIf(String::isEmpty);
        return new OAuthProviderSettings("", values);
    }

    /** Returns the provider with this name, or null if there is none. The empty name selects the top-level settings. */
    public static @Nullable OAuthProviderSettings find(UnaryOperator<String> env, String name) {
        if (name.isEmpty()) {
            return topLevel(env);
        }
        ErlangTerm term = parseMap(PROVIDERS, env.apply(PROVIDERS)).get(name);
        if (term == null) {
            return null;
        }
        String setting = PROVIDERS + ", " + name;
        Map<String, String> values = new LinkedHashMap<>();
        entries(setting, term).forEach((key, value) -> {
            if (key.equals("https")) {
                entries(setting + ", https", value)
                        .forEach((option, item) -> values.put("https." + option, text(item)));
            } else {
                values.put(key, text(value));
            }
        });
        String verification = values.remove("https.peer_verification");
        if (verification != null) {
            values.putIfAbsent("https.verify", verification);
        }
        values.values().removeIf(String::isEmpty);
        return new OAuthProviderSettings(name, values);
    }

    /** Returns the provider name for each audience in {@code auth_oauth2.resource_servers}. */
    public static Map<String, String> namesByResourceServer(UnaryOperator<String> env) {
        Map<String, String> names = new LinkedHashMap<>();
        parseMap(RESOURCE_SERVERS, env.apply(RESOURCE_SERVERS)).forEach((key, term) -> {
            Map<String, ErlangTerm> server = entries(RESOURCE_SERVERS + ", " + key, term);
            ErlangTerm id = server.get("id");
            ErlangTerm provider = server.get("oauth_provider_id");
            names.put(id == null ? key : id.word(), provider == null ? env.apply(DEFAULT_PROVIDER) : provider.word());
        });
        return names;
    }

    /** Returns whether signing keys may be fetched from, or discovered at, this {@code http://} URL. */
    public static boolean allowsHttp(UnaryOperator<String> env, String url) {
        String allowed = env.apply(ALLOW_HTTP);
        return allowed.equals("true") || List.of(allowed.split(" +")).contains(url);
    }

    /** Returns the value, or an empty string if it is not set. */
    public String get(String key) {
        return values.getOrDefault(key, "");
    }

    /** Returns the name of a setting for use in messages. */
    public String settingName(String key) {
        return name.isEmpty()
                ? TOP_LEVEL_VARIABLES.getOrDefault(key, "auth_oauth2." + key)
                : PROVIDERS + ", " + name + ", " + key;
    }

    /** Returns the URL of the discovery document below {@code issuer}, whose query is dropped as in RabbitMQ. */
    public String discoveryUrl(String issuer) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        parseMap(settingName(DISCOVERY_PARAMS), get(DISCOVERY_PARAMS))
                .forEach((key, value) -> query.add(encode(key) + "=" + encode(value.word())));
        String path = values.getOrDefault("discovery_endpoint_path", ".well-known/openid-configuration");
        return issuer.replaceFirst("/?(\\?.*)?$", "") + "/" + path.replaceFirst("^/", "") + query;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static String text(ErlangTerm term) {
        return term.isSimple() ? term.word() : term.source();
    }

    private static Map<String, ErlangTerm> parseMap(String setting, String source) {
        ErlangTerm term;
        try {
            term = ErlangTerm.parse(source.isEmpty() ? "[]" : source);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(setting + ": " + e.getMessage(), e);
        }
        return entries(setting, term);
    }

    /** Returns the entries of a map or property list, without those whose value is {@code undefined}. */
    private static Map<String, ErlangTerm> entries(String setting, ErlangTerm term) {
        Map<String, ErlangTerm> entries = new LinkedHashMap<>();
        for (ErlangTerm element : term instanceof Sequence list ? list.elements() : List.of(term)) {
            if (!(element instanceof Tuple pair) || pair.elements().size() != 2) {
                throw new IllegalArgumentException(setting + ": expected a map, or a list of {key, value}");
            }
            entries.putIfAbsent(pair.elements().get(0).word(), pair.elements().get(1));
        }
        entries.values().removeIf(new Atom("undefined")::equals);
        return entries;
    }

    /** Omits the values, which may contain a password or a shared secret. */
    @Override
    public String toString() {
        return "OAuthProviderSettings[" + name + "]";
    }
}
