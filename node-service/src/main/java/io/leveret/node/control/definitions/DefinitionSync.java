package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.node.bridge.RemoteDefinitionsImporter;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.bridge.plan.ApiAddress;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.Json;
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
 * Copies a vhost's queues, exchanges, bindings, policies, permissions and their users from the active cluster to this
 * passive one. Parameters are not copied, because a shovel must not run in both clusters. Nothing is ever deleted, so
 * an active cluster that restarts empty after losing its disks cannot wipe this one.
 */
public final class DefinitionSync implements RemoteDefinitionsImporter {
    private static final String PERMISSIONS = "permissions";
    private static final List<String> VHOST_SECTIONS =
            List.of(PERMISSIONS, "topic_permissions", "policies", "queues", "exchanges", "bindings");

    private final LocalDefinitions definitions;

    /** HTTP clients for the active cluster's API. Holds one per address configured since this node started. */
    private final Map<ApiAddress, SourceClusterApi> clusters = new ConcurrentHashMap<>();

    public DefinitionSync(LocalDefinitions definitions) {
        this.definitions = definitions;
    }

    @Override
    public @Nullable String importDefinitions(ApiAddress api, VhostName vhost) {
        try {
            SourceClusterApi remoteApi = clusters.get(api);
            if (remoteApi == null) {
                remoteApi = new SourceClusterApi(api.uri());
                clusters.put(api, remoteApi);
            }
            ObjectNode missing = filterByVhost(remoteApi.get("/api/definitions"), vhost);
            ObjectNode local = filterByVhost(definitions.export(), vhost);
            missing.properties().forEach(section -> {
                Set<JsonNode> localObjects =
                        new HashSet<>(local.path(section.getKey()).values());
                ((ArrayNode) section.getValue()).removeIf(localObjects::contains);
            });
            List<String> errors = definitions
                    .planImport(DefinitionsFile.of(missing), null)
                    .apply(Definitions.INTERNAL_AUTHOR)
                    .report()
                    .faults();
            return errors.isEmpty() ? null : errors.get(0);
        } catch (MigrationException e) {
            return String.valueOf(e.getMessage());
        } catch (ControlApiException e) {
            return e.reason();
        }
    }

    /** Returns the subset of a definitions file that belongs to a vhost. */
    private static ObjectNode filterByVhost(JsonNode file, VhostName vhost) {
        ObjectNode subset = Json.MAPPER.createObjectNode();
        copyMatching(
                file,
                subset,
                "vhosts",
                element -> element.path("name").asString("").equals(vhost.value()));
        for (String section : VHOST_SECTIONS) {
            copyMatching(
                    file,
                    subset,
                    section,
                    element -> element.path("vhost").asString("").equals(vhost.value()));
        }
        Set<String> users = new HashSet<>();
        subset.path(PERMISSIONS)
                .forEach(element -> users.add(element.path("user").asString("")));
        copyMatching(
                file,
                subset,
                "users",
                element -> users.contains(element.path("name").asString("")));
        return subset;
    }

    private static void copyMatching(JsonNode file, ObjectNode subset, String section, Predicate<JsonNode> filter) {
        ArrayNode matching = subset.putArray(section);
        file.path(section).values().stream().filter(filter).forEach(matching::add);
    }
}
