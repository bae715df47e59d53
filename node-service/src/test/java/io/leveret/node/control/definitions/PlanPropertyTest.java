package io.leveret.node.control.definitions;

import static io.leveret.node.control.definitions.DefinitionsEditor.identity;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.DefinitionsPlan.PlannedChange;
import io.leveret.node.control.http.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies randomly edited stable exports. The next export equals the file except for what the plan names, the plan lists
 * exactly what changes, a queue that stays keeps its bindings, and a second plan is empty. {@code -Dplan.seeds} runs more.
 */
class PlanPropertyTest extends PlanTestBase {
    private static final int ROUNDS = 8;

    /** The words with which a plan says that an omitted field stays. */
    private static final Map<String, String> SUBJECTS = Map.of(
            "password_hash", "the password",
            "limits", "the limits",
            "description", "the description",
            "tags", "the description and tags",
            "default_queue_type", "the default queue type",
            "protected_from_deletion", "the deletion protection",
            "author", "the author");

    private static final Set<String> DEFAULTS = Set.of("\"\"", "[]", "{}", "0", "\"all\"");

    private record Key(String section, List<JsonNode> identity) {}

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("plan.seeds", 10));
    }

    @AfterEach
    void cleanUp() {
        post("/definitions", "{'vhosts':[{'name':'v','protected_from_deletion':false}]}");
        for (int i = 0; i < 4; i++) {
            node.ask("DELETE", "/users/u" + i, "");
            node.ask("DELETE", "/global-parameters/g" + i, "");
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clusterMatchesFileExceptForWhatThePlanNames(int seed) throws Exception {
        Random random = new Random(seed);
        try (Connection connection = connect()) {
            for (int round = 0; round < ROUNDS; round++) {
                useQueues(connection, random);
                ObjectNode before = export();
                ObjectNode file = before.deepCopy();
                new DefinitionsEditor(random, file).edit(round == 0 ? 60 : 1 + random.nextInt(25));
                String kinds = DefinitionsPlan.PRUNABLE_KINDS.stream()
                        .filter(kind -> random.nextInt(4) > 0)
                        .collect(Collectors.joining(","));

                DefinitionsPlan plan = converge("?prune=" + kinds, file.toString());

                Map<Key, JsonNode> after = objects(export());
                checkFileIsMatched(objects(file), after, plan);
                checkChangesAreListed(objects(before), after, plan);
                checkRoutesAreKept(objects(before), objects(file), after);
                assertThat(plan.notes()).noneMatch(note -> note.contains("RabbitMQ") || note.contains("source"));
            }
        }
    }

    /** Fills or purges some queues, so that pruning has to keep others each time. */
    private static void useQueues(Connection connection, Random random) throws Exception {
        try (Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            for (JsonNode queue : export().path("queues")) {
                channel.queuePurge(queue.path("name").asString());
                if (random.nextInt(3) == 0) {
                    channel.basicPublish("", queue.path("name").asString(), null, new byte[1]);
                }
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private static ObjectNode export() {
        return (ObjectNode)
                Json.MAPPER.readTree(node.get("/definitions?stable=true").body());
    }

    /** Returns the objects of a file, with the metadata of a vhost among its other fields. */
    private static Map<Key, JsonNode> objects(JsonNode file) {
        Map<Key, JsonNode> objects = new HashMap<>();
        file.forEachEntry((section, list) -> list.forEach(entry -> {
            ObjectNode object = (ObjectNode) entry.deepCopy();
            if (object.remove("metadata") instanceof ObjectNode metadata) {
                object.setAll(metadata);
            }
            objects.put(new Key(section, identity(object)), object);
        }));
        return objects;
    }

    private static String nameOf(JsonNode object) {
        if (object.has("source")) {
            return object.path("source").asString() + " -> "
                    + object.path("destination").asString();
        } else if (object.has("exchange")) {
            return object.path("user").asString() + " at "
                    + object.path("exchange").asString();
        }
        return object.path(object.has("user") ? "user" : "name").asString();
    }

    private static void checkFileIsMatched(Map<Key, JsonNode> file, Map<Key, JsonNode> after, DefinitionsPlan plan) {
        assertThat(after.keySet()).containsAll(file.keySet());
        after.forEach((key, object) -> {
            JsonNode wanted = file.get(key);
            String name = nameOf(object) + "'";
            if (wanted == null) {
                String noun = object.path("component").asString("").equals("operator_policy")
                        ? "operator polic"
                        : key.section().replace('_', ' ').replaceFirst("(ie)?s$", "");
                assertThat(Stream.concat(plan.kept().stream(), plan.unmanaged().stream()))
                        .as("%s, which the file lacks", object)
                        .anyMatch(line -> line.matches("([0-9]+ )?" + noun + ".*")
                                && (line.contains(name) || line.contains(" more.")));
                return;
            }
            wanted.forEachEntry((field, value) ->
                    assertThat(object.path(field)).as("%s of %s", field, wanted).isEqualTo(value));
            object.forEachEntry((field, value) -> {
                if (!wanted.has(field) && !DEFAULTS.contains(value.toString())) {
                    assertThat(plan.unmanaged())
                            .as("%s of %s, which the file omits", field, object)
                            .anyMatch(line ->
                                    line.startsWith(SUBJECTS.getOrDefault(field, field)) && line.contains(name));
                }
            });
        });
    }

    private static void checkChangesAreListed(
            Map<Key, JsonNode> before, Map<Key, JsonNode> after, DefinitionsPlan plan) {
        Set<Key> keys = new HashSet<>(before.keySet());
        keys.addAll(after.keySet());
        List<String> changes = new ArrayList<>();
        for (Key key : keys) {
            JsonNode old = before.get(key);
            JsonNode current = after.get(key);
            if (!Objects.equals(old, current)) {
                String action = old == null ? "create" : current == null ? "remove" : "update";
                changes.add(action + " " + nameOf(current == null ? old : current));
            }
        }
        assertThat(plan.changes())
                .map(change -> change.action() + " " + change.name().replaceFirst(".+/", ""))
                .containsExactlyInAnyOrderElementsOf(changes);
        assertThat(plan.changes()).map(PlannedChange::fields).noneMatch(List::isEmpty);
    }

    private static void checkRoutesAreKept(
            Map<Key, JsonNode> before, Map<Key, JsonNode> file, Map<Key, JsonNode> after) {
        Set<JsonNode> keptQueues = after.entrySet().stream()
                .filter(entry -> entry.getKey().section().equals("queues") && !file.containsKey(entry.getKey()))
                .map(entry -> entry.getValue().path("name"))
                .collect(Collectors.toSet());
        before.forEach((key, object) -> {
            if (keptQueues.contains(object.path("destination"))) {
                assertThat(after).containsKey(key);
            }
        });
    }
}
