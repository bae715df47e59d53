package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.Values;
import io.leveret.node.broker.auth.ldap.Identity;
import io.leveret.node.broker.auth.ldap.LdapSettings;
import io.leveret.node.broker.auth.ldap.LoginSettings;
import io.leveret.node.broker.auth.ldap.Queries;
import io.leveret.node.broker.auth.ldap.ServerSettings;
import io.leveret.node.broker.auth.ldap.Template;
import io.leveret.node.tls.ClientTls;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the settings of the LDAP backend. */
final class LdapVariables {
    private static final Logger LOG = LoggerFactory.getLogger(LdapVariables.class);
    private static final String PORT = "LEVERET_LDAP_PORT";
    private static final String SERVERS = "LEVERET_LDAP_SERVERS";
    private static final String LDAPS = "LEVERET_LDAP_USE_SSL";
    private static final String START_TLS = "LEVERET_LDAP_USE_STARTTLS";
    private static final String TIMEOUT = "LEVERET_LDAP_TIMEOUT_MILLIS";
    private static final String IDLE_TIMEOUT = "LEVERET_LDAP_IDLE_TIMEOUT_MILLIS";
    private static final String LOOKUP_ATTRIBUTE = "LEVERET_LDAP_DN_LOOKUP_ATTRIBUTE";
    private static final String LOOKUP_BASE = "LEVERET_LDAP_DN_LOOKUP_BASE";
    private static final String ALLOW_ALL_QUERY = "{constant, true}";
    private static final int MIN_TIMEOUT_MILLIS = 50;
    private static final int MAX_SERVERS = 16;
    private static final int MAX_POOL_SIZE = 1_024;

    /** Maps each {@link ClientTls} option to its environment variable. */
    private static final Map<String, String> TLS_VARIABLES = Map.of(
            "verify", "LEVERET_LDAP_TLS_VERIFY",
            "cacertfile", "LEVERET_LDAP_TLS_CA",
            "certfile", "LEVERET_LDAP_TLS_CERTIFICATE",
            "keyfile", "LEVERET_LDAP_TLS_KEY",
            "password", "LEVERET_LDAP_TLS_PASSWORD",
            "server_name_indication", "LEVERET_LDAP_TLS_SERVER_NAME",
            "depth", "LEVERET_LDAP_TLS_DEPTH");

    private final EnvironmentSettings env;

    private LdapVariables(EnvironmentSettings env) {
        this.env = env;
    }

    static LdapSettings read(EnvironmentSettings env) {
        LdapVariables variables = new LdapVariables(env);
        return new LdapSettings(variables.serverSettings(), variables.loginSettings(), variables.queries());
    }

    private ServerSettings serverSettings() {
        List<String> hosts = hosts();
        int port = parse(PORT + ": ", () -> Values.number("number", env.string(PORT, "389"), 1, Values.PORT_MAX));
        return new ServerSettings(
                hosts.stream()
                        .map(host -> new ServerSettings.Endpoint(host, port))
                        .toList(),
                tls(),
                timeout(hosts.size()),
                Duration.ofMillis(
                        env.string(IDLE_TIMEOUT, "").equals("infinity")
                                ? Long.MAX_VALUE
                                : CappedNumbers.read(env, IDLE_TIMEOUT, 300_000, 0, Long.MAX_VALUE)),
                (int) CappedNumbers.read(env, "LEVERET_LDAP_POOL_SIZE", 64, 1, MAX_POOL_SIZE));
    }

    private List<String> hosts() {
        List<String> hosts = env.list(SERVERS, "none");
        for (String host : hosts) {
            if (host.contains("/") || host.matches("[^:]*:[^:]*")) {
                throw new ConfigException(SERVERS + " (auth_ldap.servers): "
                        + Values.invalid("server", host, "a host name or address; the port is auth_ldap.port"));
            }
        }
        if (hosts.isEmpty()) {
            LOG.warn("{} (auth_ldap.servers) names no server, so the backend ldap refuses every login", SERVERS);
        } else if (hosts.size() > MAX_SERVERS) {
            LOG.warn("{} (auth_ldap.servers): only the first {} servers are used", SERVERS, MAX_SERVERS);
        }
        return hosts.stream().limit(MAX_SERVERS).toList();
    }

    private Duration timeout(int serverCount) {
        long millis = CappedNumbers.read(env, TIMEOUT, 0, 0, CappedNumbers.MAX_TIMEOUT_MILLIS);
        if (millis >= MIN_TIMEOUT_MILLIS) {
            return Duration.ofMillis(millis);
        }
        Duration fallback = ServerSettings.defaultTimeout(serverCount);
        if (millis > 0) {
            LOG.warn(
                    "{} (auth_ldap.timeout): {} ms is too short, and was probably meant as seconds, so {} ms apply",
                    TIMEOUT,
                    millis,
                    fallback.toMillis());
        }
        return fallback;
    }

    private ServerSettings.@Nullable Tls tls() {
        boolean isStartTls = env.flag(START_TLS);
        if (isStartTls == env.flag(LDAPS)) {
            if (isStartTls) {
                throw new ConfigException(
                        LDAPS + " (auth_ldap.use_ssl) and " + START_TLS + " (auth_ldap.use_starttls): set only one");
            }
            return null;
        }
        Map<String, String> options = new HashMap<>();
        TLS_VARIABLES.forEach((option, variable) -> {
            String value = option.equals("server_name_indication") ? nullIfNone(variable) : env.optional(variable);
            if (value != null) {
                options.put(option, value);
            }
        });
        ClientTls client = parse("auth_ldap.ssl_options ", () -> ClientTls.of(options, true));
        try {
            client.createContext();
        } catch (SSLException e) {
            throw new ConfigException("auth_ldap.ssl_options: " + Causes.describe(e));
        }
        return new ServerSettings.Tls(
                client,
                isStartTls,
                TlsSettings.versions(env, "LEVERET_LDAP_TLS_VERSIONS"),
                oneOf("LEVERET_LDAP_TLS_HOSTNAME_VERIFICATION", "none", "wildcard")
                        .equals("wildcard"));
    }

    private LoginSettings loginSettings() {
        Template dnPattern = pattern("LEVERET_LDAP_USER_DN_PATTERN", Template.ofLogin("${username}"));
        return new LoginSettings(
                dnPattern,
                pattern("LEVERET_LDAP_USER_BIND_PATTERN", dnPattern),
                lookup(),
                bindIdentity(
                        "auth_ldap.other_bind",
                        "LEVERET_LDAP_OTHER_BIND",
                        "LEVERET_LDAP_OTHER_BIND_DN",
                        "LEVERET_LDAP_OTHER_BIND_PASSWORD"));
    }

    private Template pattern(String variable, Template fallback) {
        String source = nullIfNone(variable);
        return source == null ? fallback : parse(variable + ": ", () -> Template.ofLogin(source));
    }

    private LoginSettings.@Nullable Lookup lookup() {
        String attribute = nullIfNone(LOOKUP_ATTRIBUTE);
        String base = firstBase(LOOKUP_BASE);
        if (attribute == null) {
            return null;
        } else if (base == null) {
            throw new ConfigException(LOOKUP_ATTRIBUTE + " needs " + LOOKUP_BASE + " (auth_ldap.dn_lookup_base)");
        }
        return new LoginSettings.Lookup(
                base,
                attribute,
                bindIdentity(
                        "auth_ldap.dn_lookup_bind",
                        "LEVERET_LDAP_DN_LOOKUP_BIND",
                        "LEVERET_LDAP_DN_LOOKUP_BIND_DN",
                        "LEVERET_LDAP_DN_LOOKUP_BIND_PASSWORD"));
    }

    /** Reads the LDAP bind identity, or null for {@code as_user}. As in RabbitMQ, a bind mode overrides a DN. */
    private @Nullable Identity bindIdentity(String key, String modeVar, String dnVar, String passwordVar) {
        if (env.optional(modeVar) != null) {
            return oneOf(modeVar, "as_user", "anon").equals("anon") ? Identity.ANONYMOUS : null;
        }
        String dn = env.optional(dnVar);
        // Read the raw value without trimming, because a password may begin or end with a space.
        String password = env.environment().getOrDefault(passwordVar, "");
        if ((dn == null) != password.isBlank()) {
            throw new ConfigException(key + " needs both user_dn and password (" + dnVar + ", " + passwordVar + ")");
        }
        return dn == null ? null : Identity.service(key, dn, password);
    }

    private Queries queries() {
        return parse(
                "",
                () -> new Queries(
                        env.string("LEVERET_LDAP_VHOST_ACCESS_QUERY", ALLOW_ALL_QUERY),
                        env.string("LEVERET_LDAP_RESOURCE_ACCESS_QUERY", ALLOW_ALL_QUERY),
                        env.string("LEVERET_LDAP_TOPIC_ACCESS_QUERY", ALLOW_ALL_QUERY),
                        env.string("LEVERET_LDAP_TAG_QUERIES", "[]"),
                        firstBase("LEVERET_LDAP_GROUP_LOOKUP_BASE", LOOKUP_BASE)));
    }

    /** Returns the first base DN that is set. As a last resort, an empty one is the root, as in a global catalog. */
    private @Nullable String firstBase(String... variables) {
        String root = null;
        for (String variable : variables) {
            String base = nullIfNone(variable);
            if (base != null) {
                return base;
            } else if (env.environment().getOrDefault(variable, "none").isBlank()) {
                root = "";
            }
        }
        return root;
    }

    private @Nullable String nullIfNone(String variable) {
        String value = env.string(variable, "none");
        return value.equals("none") ? null : value;
    }

    private String oneOf(String variable, String fallback, String alternative) {
        String value = env.string(variable, fallback);
        if (!value.equals(fallback) && !value.equals(alternative)) {
            // Do not echo the value: it may have been set to a DN and password by mistake.
            throw new ConfigException(variable + ": expected " + fallback + " or " + alternative);
        }
        return value;
    }

    private static <T> T parse(String errorPrefix, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(errorPrefix + e.getMessage());
        }
    }
}
