package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** For random policies and changes, the preview equals the difference in what the queues and exchanges report. */
class PolicyPreviewPropertyTest {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final int ROUNDS = 150;
    private static final List<PolicyKey> KEYS = PolicyKey.matching(
            key -> key != PolicyKey.INHERIT && !key.has(PolicyKey.Trait.ARGUMENT_ONLY) && key.ignoredReason() == null);
    private static final Set<PolicyKey> KEYS_OF_ALL_TYPES = Set.of(
            PolicyKey.DELIVERY_LIMIT,
            PolicyKey.QUEUE_MODE,
            PolicyKey.QUEUE_MASTER_LOCATOR,
            PolicyKey.QUEUE_LEADER_LOCATOR);
    private static final List<Subject> SUBJECTS = List.of(
            new Subject("queue", "q.a", Map.of()),
            new Subject(
                    "queue",
                    "q.b",
                    Map.of(
                            "x-max-length",
                            2,
                            "x-dead-letter-exchange",
                            "d",
                            "x-cache-ttl",
                            2,
                            "x-delayed-retry-min",
                            2,
                            "x-delayed-retry-type",
                            "failed")),
            new Subject("queue", "q.a.quorum", Map.of("x-queue-type", "quorum", "x-delivery-limit", 2)),
            new Subject("exchange", "q.a", Map.of()));

    private final Random random = new Random(Long.getLong("seed", 1));

    private record Subject(String kind, String name, Map<String, Object> arguments) {
        String path() {
            return "/" + kind + "s/%2F/" + name;
        }

        boolean uses(PolicyKey key) {
            return kind.equals("exchange")
                    ? key.appliesTo().coversExchanges()
                    : KEYS_OF_ALL_TYPES.contains(key)
                            || QueueType.declaredBy(arguments).isCoveredBy(key.appliesTo());
        }
    }

    private record Setting(String kind, String name, String key) {}

    @Test
    void thePreviewPredictsEveryKey(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            PolicyKey.matching(key -> key.has(PolicyKey.Trait.REQUIRES_FLAG))
                    .forEach(key -> node.define(new DefinitionChange.SetFeatureFlag(key.featureFlag(), true)));
            for (Subject subject : SUBJECTS) {
                Map<String, Object> body = new HashMap<>(Map.of("durable", true, "arguments", subject.arguments));
                if (subject.kind.equals("exchange")) {
                    body.put("type", "direct");
                }
                expect(201, node.ask("PUT", subject.path(), JSON.writeValueAsString(body)));
            }
            Map<Setting, JsonNode> predicted = reported(node);
            Set<String> changedKeys = new HashSet<>();
            for (int round = 0; round < ROUNDS; round++) {
                JsonNode preview = previewAndApply(node);
                preview.path("changes").forEach(change -> predict(change, predicted));
                changedKeys.addAll(preview.findValuesAsString("key"));
                assertThat(reported(node)).as("round %d: %s", round, preview).isEqualTo(predicted);
            }
            assertThat(changedKeys)
                    .containsAll(KEYS.stream().map(PolicyKey::key).toList());
        }
    }

    private static void predict(JsonNode change, Map<Setting, JsonNode> settings) {
        assertThat(change.path("names").size()).isEqualTo(change.path("count").asInt());
        for (JsonNode name : change.path("names")) {
            for (JsonNode key : change.path("keys")) {
                Setting setting = new Setting(
                        change.path("kind").asString(),
                        name.asString(),
                        key.path("key").asString());
                Object old = key.has("after") ? settings.put(setting, key.get("after")) : settings.remove(setting);
                assertThat(old).as("%s", change).isEqualTo(key.get("before")).isNotEqualTo(key.get("after"));
            }
        }
    }

    private static Map<Setting, JsonNode> reported(ControlFixture node) {
        Map<Setting, JsonNode> settings = new HashMap<>();
        for (Subject subject : SUBJECTS) {
            JsonNode report = read(node.get(subject.path() + "/policies")).path("settings");
            boolean isMirrored = report.findValuesAsString("key").contains("ha-mode");
            for (JsonNode setting : report) {
                PolicyKey key = PolicyKey.of(setting.path("key").asString());
                if (key != null
                        && subject.uses(key)
                        && (isMirrored || !key.key().startsWith("ha-"))) {
                    settings.put(new Setting(subject.kind, subject.name, key.key()), setting.get("value"));
                }
            }
        }
        return settings;
    }

    private JsonNode previewAndApply(ControlFixture node) {
        boolean isOperator = random.nextInt(4) == 0;
        String root = isOperator ? "/operator-policies" : "/policies";
        String name = "p" + random.nextInt(4);
        String path = root + "/%2F/" + name;
        if (random.nextInt(3) == 0 && node.get(path).status() == 200) {
            JsonNode preview = read(node.get(path + "/deletion"));
            expect(204, node.ask("DELETE", path, ""));
            return preview;
        }
        String policy = JSON.writeValueAsString(Map.of(
                "vhost", "/",
                "name", name,
                "pattern", pick(List.of("^q", "^q", "^q\\.a", "b$", "quorum")),
                "apply-to", pick(List.of("all", "all", "all", "queues", "classic_queues", "quorum_queues")),
                "priority", random.nextInt(3),
                "definition", randomDefinition(isOperator)));
        JsonNode preview = read(node.ask("POST", root + "/preview", policy));
        assertThat(node.ask("PUT", path, policy).status()).isIn(201, 204);
        return preview;
    }

    private Map<String, Object> randomDefinition(boolean isOperator) {
        while (true) {
            Map<String, Object> keys = new TreeMap<>();
            for (PolicyKey key : KEYS) {
                if ((!isOperator || key.has(PolicyKey.Trait.OPERATOR)) && random.nextInt(3) == 0) {
                    keys.put(key.key(), randomValue(key));
                }
            }
            if (!isOperator && random.nextBoolean()) {
                keys.put("inherit", true);
            }
            if ((isOperator ? PolicyValidation.checkOperatorDefinition(keys) : PolicyValidation.checkDefinition(keys))
                    .isEmpty()) {
                return keys;
            }
        }
    }

    private Object randomValue(PolicyKey key) {
        if (key == PolicyKey.EXPIRES) {
            return 3_600_000 + random.nextInt(3); // the queues must outlast the test
        }
        List<Object> candidates =
                new ArrayList<>(List.of(-1, 1, 2, 3, 1.5, 5_000, true, false, "a", "b", List.of("rabbit1@localhost")));
        candidates.addAll(key.type().allowedValues());
        key.type().allowedValues().forEach(value -> candidates.add(List.of(value)));
        return pick(candidates.stream().filter(key.type()::accepts).toList());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static JsonNode read(ControlFixture.Reply reply) {
        expect(200, reply);
        return JSON.readTree(reply.body());
    }
}
