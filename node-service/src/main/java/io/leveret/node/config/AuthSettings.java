package io.leveret.node.config;

import io.leveret.model.Values;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendSettings;
import io.leveret.node.broker.auth.ChainLink;
import io.leveret.node.broker.auth.ChainSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the authentication settings: the backend chain, its cache, and the loopback users. */
final class AuthSettings {
    private static final String CHAIN = "LEVERET_AUTH_BACKENDS";
    private static final String CACHED_BACKEND = "LEVERET_AUTH_CACHE_BACKEND";
    private static final String CACHE = "cache";

    private AuthSettings() {}

    static ChainSettings read(EnvironmentSettings env) {
        ChainLink cachedLink = ChainLink.parse(env.string(CACHED_BACKEND, AuthBackend.INTERNAL));
        List<ChainLink> chain = new ArrayList<>();
        Set<String> cached = new HashSet<>();
        Map<String, BackendSettings> backends = new LinkedHashMap<>();
        for (String entry : env.list(CHAIN, AuthBackend.INTERNAL)) {
            ChainLink configured = ChainLink.parse(entry);
            ChainLink link = new ChainLink(
                    configured.authn().equals(CACHE) ? cachedLink.authn() : configured.authn(),
                    configured.authz().equals(CACHE) ? cachedLink.authz() : configured.authz());
            chain.add(link);
            for (Map.Entry<String, String> role :
                    List.of(Map.entry(configured.authn(), link.authn()), Map.entry(configured.authz(), link.authz()))) {
                boolean isCached = role.getKey().equals(CACHE);
                if (!role.getValue().equals(AuthBackend.INTERNAL)) {
                    backends.computeIfAbsent(
                            role.getValue(), name -> readBackend(name, isCached ? CACHED_BACKEND : CHAIN, env));
                }
                if (isCached) {
                    cached.add(role.getValue());
                }
            }
        }
        if (chain.isEmpty()) {
            throw new ConfigException(CHAIN + " names no backend, so nobody could log in");
        }
        return new ChainSettings(
                List.copyOf(chain),
                backends,
                Set.copyOf(cached),
                cached.isEmpty() ? Duration.ZERO : cacheTime(env),
                env.flag("LEVERET_AUTH_CACHE_REFUSALS"),
                OAuthVariables.expiryGrace(env),
                loopbackUsers(env),
                env.seconds("LEVERET_AUTH_RECHECK_SECONDS", ChainSettings.DEFAULT_RECHECK_SECONDS, 1, 86_400));
    }

    private static Duration cacheTime(EnvironmentSettings env) {
        return Duration.ofMillis(
                CappedNumbers.read(env, "LEVERET_AUTH_CACHE_TTL_MILLIS", 15_000, 0, CappedNumbers.MAX_LIFETIME_MILLIS));
    }

    private static BackendSettings readBackend(String name, String variable, EnvironmentSettings env) {
        return switch (name) {
            case AuthBackend.LDAP -> LdapVariables.read(env);
            case AuthBackend.HTTP -> HttpBackendVariables.read(env);
            case AuthBackend.OAUTH2 -> OAuthVariables.read(env);
            default ->
                throw new ConfigException(
                        variable + ": " + Values.invalid("backend", name, "internal, ldap, http or oauth2"));
        };
    }

    /** Returns the users restricted to loopback connections, without {@code guest} if it may connect remotely. */
    private static Set<String> loopbackUsers(EnvironmentSettings env) {
        String list = env.string("LEVERET_LOOPBACK_USERS", "guest");
        Set<String> users = new HashSet<>();
        if (!list.equals("none")) {
            for (String user : list.split(",")) {
                users.add(user.strip());
            }
        }
        if (env.flag("LEVERET_GUEST_REMOTE")) {
            users.remove("guest");
        }
        return Set.copyOf(users);
    }
}
