package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.node.bridge.RemoteDefinitionsImporter;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.bridge.plan.ApiAddress;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.spi.ControlContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Brings the definitions of a vhost from the cluster that this one stands by for: its queues, exchanges, bindings, policies
 * and permissions, and the users who have these. Parameters stay there, because a shovel must not run in both places.
 * Nothing is deleted here. Otherwise a cluster that has lost its disks, and starts empty, would empty this one.
 */
public final class DefinitionSync implements RemoteDefinitionsImporter {
    private static final String PERMISSIONS = "permissions";
    private static final List<String> OF_VHOST =
            List.of(PERMISSIONS, "topic_permissions", "policies", "queues", "exchanges", "bindings");

    private final ControlContext scope;

    /** Bound: the addresses that operators have set since the start of this node. */
    private final Map<ApiAddress, SourceClusterApi> clusters = new ConcurrentHashMap<>();

    public DefinitionSync(ControlContext scope) {
        this.scope = scope;
    }

    @Override
    public @Nullable String follow(ApiAddress api, VhostName vhost) {
        try {
            SourceClusterApi other = clusters.get(api);
            if (other == null) {
                other = new SourceClusterApi(api.uri());
                clusters.put(api, other);
            }
            ObjectNode missing = of(other.get("/api/definitions"), vhost);
            ObjectNode known =
                    of(Json.parse(Json.bytes(DefinitionsExport.all(scope.store().image(), scope.version()))), vhost);
            missing.properties().forEach(kind -> {
                Set<JsonNode> here = new HashSet<>(known.path(kind.getKey()).values());
                ((ArrayNode) kind.getValue()).removeIf(here::contains);
            });
            List<String> faults = DefinitionsImport.plan(scope, DefinitionsFile.of(missing), null)
                    .apply(Definitions.BY_ITSELF)
                    .report()
                    .faults();
            return faults.isEmpty() ? null : faults.get(0);
        } catch (MigrationException e) {
            return String.valueOf(e.getMessage());
        } catch (ControlApiException e) {
            return e.reason();
        }
    }

    /** The part of a definitions file that belongs to a vhost. */
    private static ObjectNode of(JsonNode file, VhostName vhost) {
        ObjectNode part = Json.MAPPER.createObjectNode();
        keep(file, part, "vhosts", each -> each.path("name").asString("").equals(vhost.value()));
        for (String kind : OF_VHOST) {
            keep(file, part, kind, each -> each.path("vhost").asString("").equals(vhost.value()));
        }
        Set<String> users = new HashSet<>();
        part.path(PERMISSIONS).forEach(each -> users.add(each.path("user").asString("")));
        keep(file, part, "users", each -> users.contains(each.path("name").asString("")));
        return part;
    }

    private static void keep(JsonNode file, ObjectNode part, String kind, Predicate<JsonNode> which) {
        ArrayNode kept = part.putArray(kind);
        file.path(kind).values().stream().filter(which).forEach(kept::add);
    }
}
