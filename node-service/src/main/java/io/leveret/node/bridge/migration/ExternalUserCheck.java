package io.leveret.node.bridge.migration;

import io.leveret.model.view.MigrationFinding;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.ChainLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Finds another cluster's LDAP, OAuth 2 and HTTP users, which do not migrate with its definitions. Deterministic. */
public final class ExternalUserCheck {
    private static final String PLUGIN_PREFIX = "rabbitmq_auth_backend_";
    private static final String OAUTH2 = "oauth2";
    private static final List<String> BACKENDS = List.of("http", "ldap", OAUTH2);

    /** The user names that RabbitMQ reports for the internal connections of its shovels and federation links. */
    private static final Set<String> INTERNAL_USERS = Set.of("", "none", "rmq-internal");

    private ExternalUserCheck() {}

    /**
     * @param connections the response from {@code /api/connections}
     * @param nodes the response from {@code /api/nodes}, which lists no plugins if statistics are disabled
     * @param chain the authentication backends of this node
     * @param expiryGrace how long a connection stays open here after its token has expired; null for no limit
     */
    public static List<MigrationFinding> findings(
            JsonNode definitions,
            JsonNode connections,
            JsonNode nodes,
            List<ChainLink> chain,
            @Nullable Duration expiryGrace) {
        Set<String> backends = chain.stream()
                .flatMap(link -> Stream.of(link.authn(), link.authz()))
                .filter(backend -> !backend.equals(AuthBackend.INTERNAL))
                .collect(Collectors.toCollection(TreeSet::new));
        List<MigrationFinding> findings = new ArrayList<>();
        for (String backend : BACKENDS) {
            if (!backends.contains(backend) && isEnabled(PLUGIN_PREFIX + backend, nodes)) {
                findings.add(new MigrationFinding(
                        "plugins",
                        null,
                        PLUGIN_PREFIX + backend,
                        MigrationFinding.DIFFERENT,
                        "is enabled there, but " + backend + " is not in auth_backends here. If it is in use, "
                                + advice("auth_" + backend + ".*")));
            }
        }
        if (expiryGrace != null && (backends.contains(OAUTH2) || isEnabled(PLUGIN_PREFIX + OAUTH2, nodes))) {
            findings.add(expiryFinding(expiryGrace));
        }
        undefinedUsers(definitions, connections)
                .forEach((user, count) -> findings.add(userFinding(user, count, backends)));
        return findings;
    }

    private static MigrationFinding expiryFinding(Duration grace) {
        return new MigrationFinding(
                "plugins",
                null,
                PLUGIN_PREFIX + OAUTH2,
                MigrationFinding.DIFFERENT,
                "keeps an AMQP 0-9-1 connection open after its token has expired, but this cluster closes it after "
                        + grace.toSeconds() + " s. If your clients do not renew their tokens, set"
                        + " LEVERET_AUTH_EXPIRY_GRACE_SECONDS=never on every node");
    }

    private static boolean isEnabled(String plugin, JsonNode nodes) {
        return nodes.values().stream()
                .flatMap(node -> node.path("enabled_plugins").values().stream())
                .anyMatch(name -> name.asString("").equals(plugin));
    }

    /** Returns the connection count of each user who is not in the definitions. */
    private static Map<String, Integer> undefinedUsers(JsonNode definitions, JsonNode connections) {
        Map<String, Integer> users = new TreeMap<>();
        connections.forEach(json -> users.merge(json.path("user").asString(""), 1, Integer::sum));
        definitions.path("users").forEach(json -> users.remove(json.path("name").asString("")));
        users.keySet().removeAll(INTERNAL_USERS);
        return users;
    }

    private static MigrationFinding userFinding(String name, int connections, Set<String> backends) {
        String description = "has " + (connections == 1 ? "1 connection" : connections + " connections")
                + " there, but is not in the definitions, so it comes from an external backend";
        return backends.isEmpty()
                ? new MigrationFinding(
                        "users",
                        null,
                        name,
                        MigrationFinding.IMPOSSIBLE,
                        description + ", and this cluster has none: "
                                + advice("auth_ldap.*, auth_oauth2.* or auth_http.*"))
                : new MigrationFinding(
                        "users",
                        null,
                        name,
                        MigrationFinding.DIFFERENT,
                        description + ". Check with 'leveretctl explain_login' that " + String.join(" or ", backends)
                                + " accepts it here");
    }

    private static String advice(String keys) {
        return "copy auth_backends.* and " + keys + " from RabbitMQ's rabbitmq.conf and advanced.config to every node";
    }
}
