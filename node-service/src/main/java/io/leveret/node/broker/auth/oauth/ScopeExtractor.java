package io.leveret.node.broker.auth.oauth;

import io.leveret.node.broker.auth.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Extracts a token's scopes, with their prefixes, from all the claims that RabbitMQ 3.13.7 reads. Deterministic. */
final class ScopeExtractor {
    private static final Set<String> PERMISSIONS = Set.of("configure", "write", "read");
    private static final Set<String> TAGS = Set.of("administrator", "monitoring", "policymaker", "management");

    private ScopeExtractor() {}

    static Set<String> extract(Map<String, Object> claims, ResourceServer server, Consumer<String> notes) {
        String key = server.additionalScopesKey();
        Object extra = key.isEmpty() ? null : claims.get(key);
        Set<String> scopes = new LinkedHashSet<>(Claims.spaceSeparated(claims.get("scope")));
        scopes.addAll(Claims.spaceSeparated(extra));
        Claims.spaceSeparated(Claims.field(extra, server.id())).forEach(item -> scopes.add(server.id() + "." + item));
        // Keycloak's requesting party tokens list their scopes under authorization.permissions.
        for (Object item : Claims.array(Claims.field(claims.get("authorization"), "permissions"))) {
            scopes.addAll(Claims.strings(Claims.field(item, "scopes")));
        }
        Map<String, List<String>> aliases = server.aliases();
        if (aliases != null) {
            if (!key.isEmpty() && !key.equals("scope")) {
                retainOnly(scopes, Claims.strings(extra), key, notes);
            }
            expandAliases(scopes, aliases, notes);
        }
        for (Object item : Claims.array(claims.get("authorization_details"))) {
            if (!server.type().isEmpty() && server.type().equals(Claims.field(item, "type"))) {
                scopes.addAll(scopesOfDetail(item, server.id()));
            } else {
                notes.accept("dropped an entry of authorization_details: its type is not the resource_server_type");
            }
        }
        return scopes;
    }

    /** Keeps only the given scopes. RabbitMQ 3.13.7 does the same, and this broker must not grant more access. */
    private static void retainOnly(Set<String> scopes, List<String> retained, String key, Consumer<String> notes) {
        scopes.stream()
                .filter(scope -> !retained.contains(scope))
                .forEach(scope -> notes.accept("dropped the scope " + Claims.quote(scope)
                        + ": with scope_aliases, only whole values of the claim " + key + " count"));
        scopes.clear();
        scopes.addAll(retained);
    }

    private static void expandAliases(Set<String> scopes, Map<String, List<String>> aliases, Consumer<String> notes) {
        for (String scope : List.copyOf(scopes)) {
            List<String> aliasedScopes = aliases.get(scope);
            if (aliasedScopes != null) {
                notes.accept(Claims.quote(scope) + " is an alias of " + String.join(" ", aliasedScopes));
                scopes.addAll(aliasedScopes);
            }
        }
    }

    /** Returns the scopes for one entry of a rich authorization request (RFC 9396). */
    private static List<String> scopesOfDetail(Object detail, String id) {
        List<String> scopes = new ArrayList<>();
        for (String location : Claims.strings(Claims.field(detail, "locations"))) {
            Map<String, String> attrs = parseLocation(location);
            String name = attrs.getOrDefault("queue", attrs.getOrDefault("exchange", "*"));
            if (!matchesCluster(attrs.getOrDefault("cluster", ""), id)
                    || !name.equals(attrs.getOrDefault("exchange", name))) {
                continue;
            }
            String path = attrs.getOrDefault("vhost", "*") + "/" + name + "/" + attrs.getOrDefault("routing-key", "*");
            for (String action : Claims.strings(Claims.field(detail, "actions"))) {
                if (TAGS.contains(action)) {
                    scopes.add(id + ".tag:" + action);
                } else if (PERMISSIONS.contains(action)) {
                    scopes.add(id + "." + action + ":" + path);
                }
            }
        }
        return scopes;
    }

    /** Parses a location such as {@code cluster:finance/vhost:shop/queue:orders}. */
    private static Map<String, String> parseLocation(String location) {
        Map<String, String> attrs = new HashMap<>();
        for (String segment : location.split("/")) {
            String[] pair = segment.replaceFirst("^:+", "").split(":+");
            if (pair.length > 1) {
                attrs.put(pair[0], pair[1]);
            }
        }
        return attrs;
    }

    private static boolean matchesCluster(String pattern, String id) {
        try {
            return Scope.Glob.parse(pattern).matches(id);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
