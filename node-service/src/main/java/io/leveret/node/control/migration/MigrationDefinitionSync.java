package io.leveret.node.control.migration;

import io.leveret.model.definition.MqttQueueNames;
import io.leveret.node.bridge.migration.DefinitionChangeFilter;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.MigrationReview;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.definitions.DefinitionsFile;
import io.leveret.node.control.definitions.LocalDefinitions;
import io.leveret.node.control.http.ControlApiException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Copies definitions created during a migration from the cluster being drained to the other cluster. Runs on one node
 * only. Not thread-safe; blocks the calling thread.
 */
public final class MigrationDefinitionSync {
    private static final String DEFINITIONS_PATH = "/api/definitions";
    private static final int MAX_ERRORS_PER_KIND = 20;

    private final MetadataStore store;
    private final LocalDefinitions definitions;
    private DefinitionChangeFilter changeFilter = new DefinitionChangeFilter(false);
    /** Start time and direction of the migration being synchronised, used to detect a new or reversed migration. */
    private List<Object> currentKey = List.of();

    public MigrationDefinitionSync(MetadataStore store, LocalDefinitions definitions) {
        this.store = store;
        this.definitions = definitions;
    }

    /** Runs one synchronisation, and returns an error message for each definition that could not be copied. */
    public List<String> sync() {
        ClusterImage image = store.cluster();
        Migration migration = image.definitions().internal().migration();
        if (migration == null
                || !isFirstNode(image)
                || !MigrationResource.isAuthorAdmin(migration, image.definitions())) {
            currentKey = List.of();
            changeFilter = new DefinitionChangeFilter(false);
            return List.of();
        }
        List<Object> key = List.of(migration.startedAtMillis(), migration.isReverse());
        if (!key.equals(currentKey)) {
            currentKey = key;
            changeFilter = new DefinitionChangeFilter(migration.isReverse());
        }
        String host = "the other cluster";
        try {
            SourceClusterApi api = new SourceClusterApi(migration.source());
            host = api.host();
            return sync(migration, api);
        } catch (MigrationException e) {
            return failureMessage(migration, host, String.valueOf(e.getMessage()));
        } catch (ControlApiException e) {
            return failureMessage(migration, host, e.reason());
        }
    }

    private static List<String> failureMessage(Migration migration, String host, String reason) {
        return List.of("definition sync " + (migration.isReverse() ? "to " : "from ") + host + " failed: " + reason);
    }

    private boolean isFirstNode(ClusterImage image) {
        return image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(ClusterNode::name)
                .findFirst()
                .equals(Optional.of(store.localNode()));
    }

    private List<String> sync(Migration migration, SourceClusterApi api) throws MigrationException {
        JsonNode remote = api.get(DEFINITIONS_PATH);
        JsonNode local = definitions.export();
        JsonNode source = migration.isReverse() ? local : remote;
        ObjectNode toCopy = changeFilter.selectChanges(source, migration.isReverse() ? remote : local);
        // Fetching definitions can be slow. Copy nothing if the migration has ended or been reversed meanwhile.
        Migration current = store.image().internal().migration();
        if (current == null || current.isReverse() != migration.isReverse()) {
            return List.of();
        }
        Map<JsonNode, String> omitted = toCopy.isEmpty()
                ? Map.of()
                : migration.isReverse()
                        ? importRemotely(api, toCopy)
                        : definitions
                                .planImport(DefinitionsFile.of(toCopy), null)
                                .apply(Definitions.INTERNAL_AUTHOR)
                                .omissionReasons();
        changeFilter.completeRound(source, omitted.keySet());
        return describeOmitted(toCopy, omitted);
    }

    /** Imports objects into the remote cluster one at a time, because RabbitMQ aborts an import at the first error. */
    private static Map<JsonNode, String> importRemotely(SourceClusterApi api, ObjectNode toCopy) {
        Map<JsonNode, String> omitted = new IdentityHashMap<>();
        for (String kind : DefinitionChangeFilter.TOPOLOGY_KINDS) {
            for (JsonNode element : toCopy.path(kind)) {
                try {
                    checkNotCleanSession(api, element);
                    api.send("POST", DEFINITIONS_PATH, Map.of(kind, List.of(element)));
                } catch (MigrationException e) {
                    omitted.put(element, String.valueOf(e.getMessage()));
                }
            }
        }
        return omitted;
    }

    /** Refuses a binding to the queue of a clean MQTT session, which RabbitMQ's import would accept. */
    private static void checkNotCleanSession(SourceClusterApi api, JsonNode element) throws MigrationException {
        String queue = element.path("destination").asString("");
        if (MqttQueueNames.isSubscription(queue)
                && api.get(SourceClusterApi.path("queues", element.path("vhost").asString(""), queue))
                        .path("exclusive")
                        .asBoolean(false)) {
            throw new MigrationException("the MQTT client is connected with a clean session");
        }
    }

    private static List<String> describeOmitted(ObjectNode toCopy, Map<JsonNode, String> omitted) {
        List<String> messages = new ArrayList<>();
        toCopy.properties()
                .forEach(kind -> kind.getValue().values().stream()
                        .filter(omitted::containsKey)
                        .limit(MAX_ERRORS_PER_KIND)
                        .forEach(element -> messages.add(kind.getKey() + " '"
                                + MigrationReview.displayName(kind.getKey(), element) + "' in vhost '"
                                + element.path("vhost").asString("") + "' cannot move: " + omitted.get(element))));
        return messages;
    }
}
