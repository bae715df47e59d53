package io.leveret.node.broker.auth.oauth;

import io.leveret.node.broker.auth.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Collects a token's scopes, with their prefixes, from all the claims in which RabbitMQ 3.13.7 looks. Pure. */
final class ScopeExtractor {
    private static final Set<String> PERMISSIONS = Set.of("configure", "write", "read");
    private static final Set<String> TAGS = Set.of("administrator", "monitoring", "policymaker", "management");

    private ScopeExtractor() {}

    static Set<String> of(Map<String, Object> claims, ResourceServer server, Consumer<String> notes) {
        String key = server.additionalScopesKey();
        Object additional = key.isEmpty() ? null : claims.get(key);
        Set<String> scopes = new LinkedHashSet<>(Claims.words(claims.get("scope")));
        scopes.addAll(Claims.words(additional));
        Claims.words(Claims.field(additional, server.id())).forEach(each -> scopes.add(server.id() + "." + each));
        // Keycloak's requesting party tokens.
        for (Object each : Claims.array(Claims.field(claims.get("authorization"), "permissions"))) {
            scopes.addAll(Claims.strings(Claims.field(each, "scopes")));
        }
        Map<String, List<String>> aliases = server.aliases();
        if (aliases != null) {
            if (!key.isEmpty() && !key.equals("scope")) {
                keepOnly(scopes, Claims.strings(additional), key, notes);
            }
            expand(scopes, aliases, notes);
        }
        for (Object each : Claims.array(claims.get("authorization_details"))) {
            if (!server.type().isEmpty() && server.type().equals(Claims.field(each, "type"))) {
                scopes.addAll(ofDetail(each, server.id()));
            } else {
                notes.accept("dropped an entry of authorization_details: its type is not the resource_server_type");
            }
        }
        return scopes;
    }

    /** RabbitMQ 3.13.7 loses the others, and the same files must not give more rights here. */
    private static void keepOnly(Set<String> scopes, List<String> kept, String key, Consumer<String> notes) {
        scopes.stream()
                .filter(each -> !kept.contains(each))
                .forEach(each -> notes.accept("dropped the scope " + Claims.quoted(each)
                        + ": with scope_aliases, only whole values of the claim " + key + " count"));
        scopes.clear();
        scopes.addAll(kept);
    }

    private static void expand(Set<String> scopes, Map<String, List<String>> aliases, Consumer<String> notes) {
        for (String each : List.copyOf(scopes)) {
            List<String> meant = aliases.get(each);
            if (meant != null) {
                notes.accept(Claims.quoted(each) + " is an alias of " + String.join(" ", meant));
                scopes.addAll(meant);
            }
        }
    }

    /** An entry of a rich authorization request (RFC 9396). */
    private static List<String> ofDetail(Object detail, String id) {
        List<String> scopes = new ArrayList<>();
        for (String location : Claims.strings(Claims.field(detail, "locations"))) {
            Map<String, String> parts = parts(location);
            String name = parts.getOrDefault("queue", parts.getOrDefault("exchange", "*"));
            if (!isCluster(parts.getOrDefault("cluster", ""), id)
                    || !name.equals(parts.getOrDefault("exchange", name))) {
                continue;
            }
            String path = parts.getOrDefault("vhost", "*") + "/" + name + "/" + parts.getOrDefault("routing-key", "*");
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

    /** Of a location such as {@code cluster:finance/vhost:shop/queue:orders}. */
    private static Map<String, String> parts(String location) {
        Map<String, String> parts = new HashMap<>();
        for (String each : location.split("/")) {
            String[] pair = each.replaceFirst("^:+", "").split(":+");
            if (pair.length > 1) {
                parts.put(pair[0], pair[1]);
            }
        }
        return parts;
    }

    private static boolean isCluster(String pattern, String id) {
        try {
            return Scope.Glob.parse(pattern).matches(id);
        } catch (IllegalArgumentException invalidEscape) {
            return false;
        }
    }
}
