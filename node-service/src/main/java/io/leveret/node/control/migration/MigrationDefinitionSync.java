package io.leveret.node.control.migration;

import io.leveret.node.bridge.migration.DefinitionChangeFilter;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.MigrationReview;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.control.definitions.DefinitionsExport;
import io.leveret.node.control.definitions.DefinitionsFile;
import io.leveret.node.control.definitions.DefinitionsImport;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.spi.ControlContext;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Copies definitions that appear during a migration, in its direction. One node does it. One thread at a time; blocks. */
public final class MigrationDefinitionSync {
    private static final String DEFINITIONS = "/api/definitions";
    private static final int FAULTS_MAX = 20;

    private final ControlContext scope;
    private DefinitionChangeFilter later = new DefinitionChangeFilter(List.of());
    /** Tells one migration, and each of its directions, from another. */
    private List<Object> followed = List.of();

    public MigrationDefinitionSync(ControlContext scope) {
        this.scope = scope;
    }

    /** @return what could not follow, one sentence each */
    public List<String> follow() {
        ClusterImage image = scope.store().cluster();
        Migration migration = image.definitions().internal().migration();
        if (migration == null
                || !isFirstNode(image)
                || !MigrationResource.isAuthorAdministrator(migration, image.definitions())) {
            followed = List.of();
            later = new DefinitionChangeFilter(List.of());
            return List.of();
        }
        List<Object> key = List.of(migration.startedAtMillis(), migration.isBack());
        if (!key.equals(followed)) {
            followed = key;
            // Users and policies of this cluster could open the old one up, or change its queues.
            later = new DefinitionChangeFilter(
                    migration.isBack() ? DefinitionChangeFilter.TOPOLOGY : DefinitionChangeFilter.ALL);
        }
        String host = "the other cluster";
        try {
            SourceClusterApi other = new SourceClusterApi(migration.source());
            host = other.host();
            return follow(migration, other);
        } catch (MigrationException e) {
            return failed(migration, host, String.valueOf(e.getMessage()));
        } catch (ControlApiException e) {
            return failed(migration, host, e.reason());
        }
    }

    private static List<String> failed(Migration migration, String host, String reason) {
        return List.of("definition sync " + (migration.isBack() ? "to " : "from ") + host + " failed: " + reason);
    }

    private boolean isFirstNode(ClusterImage image) {
        return image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(ClusterNode::name)
                .findFirst()
                .equals(Optional.of(scope.store().localNode()));
    }

    private List<String> follow(Migration migration, SourceClusterApi other) throws MigrationException {
        JsonNode there = other.get(DEFINITIONS);
        JsonNode here = Json.parse(DefinitionsExport.file(scope.store().image(), scope.version()));
        JsonNode from = migration.isBack() ? here : there;
        ObjectNode wanted = later.between(from, migration.isBack() ? there : here);
        // The read may have taken long, and nothing may be added after the end.
        Migration now = scope.store().image().internal().migration();
        if (now == null || now.isBack() != migration.isBack()) {
            return List.of();
        }
        Map<JsonNode, String> leftOut = wanted.isEmpty()
                ? Map.of()
                : migration.isBack()
                        ? addThere(other, wanted)
                        : DefinitionsImport.plan(scope, DefinitionsFile.of(wanted), null)
                                .apply(Definitions.BY_ITSELF)
                                .leftOut();
        later.followed(from, leftOut.keySet());
        return sentences(wanted, leftOut);
    }

    /** RabbitMQ ends an import at its first fault, so each object goes alone. */
    private static Map<JsonNode, String> addThere(SourceClusterApi other, ObjectNode wanted) {
        Map<JsonNode, String> leftOut = new IdentityHashMap<>();
        for (String kind : DefinitionChangeFilter.TOPOLOGY) {
            for (JsonNode each : wanted.path(kind)) {
                try {
                    other.send("POST", DEFINITIONS, Map.of(kind, List.of(each)));
                } catch (MigrationException e) {
                    leftOut.put(each, String.valueOf(e.getMessage()));
                }
            }
        }
        return leftOut;
    }

    private static List<String> sentences(ObjectNode wanted, Map<JsonNode, String> leftOut) {
        List<String> sentences = new ArrayList<>();
        wanted.properties()
                .forEach(kind -> kind.getValue().values().stream()
                        .filter(leftOut::containsKey)
                        .limit(FAULTS_MAX)
                        .forEach(each -> sentences.add(
                                kind.getKey() + " '" + MigrationReview.name(kind.getKey(), each) + "' in vhost '"
                                        + each.path("vhost").asString("") + "' cannot move: " + leftOut.get(each))));
        return sentences;
    }
}
