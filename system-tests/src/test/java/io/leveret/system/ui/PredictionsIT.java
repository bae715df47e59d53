package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster.Answer;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.SourceHash;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Asks the preview, the health check and {@code what_if} of three nodes with an admin each. Then it makes the change, takes
 * the node away, and compares the answers with the messages that a consumer gets.
 */
class PredictionsIT {
    private static final int ROUNDS = Integer.getInteger("predictions.rounds", 2);
    private static final long FIRST_SEED = Long.getLong("predictions.seed", SourceHash.value());
    private static final List<String> QUEUES = List.of("a", "b", "c", "d", "e");

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private Cluster cluster;
    private List<String> admins;

    @Test
    void noAnswerIsMoreHopefulThanWhatHappens() throws Exception {
        try (Cluster started = Cluster.startWithoutAdmin("predictions", 3, Map.of())) {
            cluster = started;
            admins = cluster.startAnAdminForEachNode();
            for (long seed = FIRST_SEED; seed < FIRST_SEED + ROUNDS; seed++) {
                System.out.println("round: -Dpredictions.rounds=1 -Dpredictions.seed=" + seed);
                new Round(new Random(seed * 0x9E3779B97F4A7C15L)).run();
            }
        }
        outcomes.forEach((outcome, count) -> System.out.println(count + "\t" + outcome));
    }

    private Answer api(int node, String method, String path, String body) throws Exception {
        return cluster.request(admins.get(node - 1) + "/api" + path, method, body, Duration.ofSeconds(60));
    }

    private final class Round {
        private final Random random;
        private final Map<String, Set<String>> unconsumed = new HashMap<>();
        private final int victim;
        private final int survivor;
        private final int third;

        Round(Random random) {
            this.random = random;
            victim = 1 + random.nextInt(3);
            survivor = 1 + (victim + random.nextInt(2)) % 3;
            third = 6 - victim - survivor;
        }

        void run() throws Exception {
            boolean isAllInSync = random.nextInt(5) == 0;
            for (String queue : QUEUES) {
                if (random.nextBoolean()) {
                    savePolicy(queue, policy());
                }
                declare(queue, random.nextInt(3) == 0 ? survivor : victim);
            }
            boolean hasAbsence = !isAllInSync && random.nextInt(3) == 0;
            if (hasAbsence) {
                takeAway(third, true);
            }
            for (String queue : QUEUES) {
                fill(queue);
                changePolicy(queue, isAllInSync ? "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}" : policy());
            }
            if (hasAbsence && random.nextBoolean()) {
                cluster.restart(third);
            }
            awaitRest();
            takeVictimAway(random.nextInt(3) == 0, isAllInSync);

            cluster.startTheDead();
            for (String queue : QUEUES) {
                await("all messages of " + queue + " are back").until(() -> isLed(queue) && consume(queue));
                assertThat(api(survivor, "DELETE", "/queues/%2F/" + queue, "").status())
                        .isEqualTo(204);
                assertThat(api(survivor, "DELETE", "/policies/%2F/" + queue, "").status())
                        .isEqualTo(204);
            }
        }

        private String policy() {
            String some = "\"" + Cluster.name(1 + random.nextInt(3)) + "\"";
            String mode = switch (random.nextInt(6)) {
                case 0 -> "\"exactly\",\"ha-params\":" + (1 + random.nextInt(2));
                case 1 -> "\"nodes\",\"ha-params\":[" + some + ",\"" + Cluster.name(survivor) + "\"]";
                case 2 -> "\"nodes\",\"ha-params\":[\"" + Cluster.name(victim) + "\",\"misspelt@localhost\"]";
                default -> "\"all\"";
            };
            return "{\"ha-mode\":" + mode
                    + (random.nextInt(3) == 0 ? ",\"ha-sync-mode\":\"automatic\"" : "")
                    + (random.nextInt(4) == 0 ? ",\"ha-promote-on-failure\":\"when-synced\"" : "")
                    + (random.nextInt(3) == 0 ? ",\"ha-promote-on-shutdown\":\"always\"" : "")
                    + "}";
        }

        private Answer putPolicy(String queue, String definition, String query) throws Exception {
            String body = "{\"pattern\":\"^" + queue + "$\",\"definition\":" + definition + "}";
            return api(survivor, "PUT", "/policies/%2F/" + queue + query, body);
        }

        private void savePolicy(String queue, String definition) throws Exception {
            assertThat(putPolicy(queue, definition, "").status()).isIn(201, 204);
        }

        private void declare(String queue, int node) throws Exception {
            try (Connection connection = cluster.connect(node)) {
                connection.createChannel().queueDeclare(queue, true, false, false, null);
            }
            unconsumed.put(queue, new HashSet<>());
        }

        private void fill(String queue) throws Exception {
            if (!isLed(queue) || random.nextInt(5) == 0) {
                return;
            }
            try (Connection connection = cluster.connect(survivor)) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                for (int i = random.nextInt(200); i >= 0; i--) {
                    channel.basicPublish(
                            "", queue, MessageProperties.PERSISTENT_BASIC, ("" + i).getBytes(StandardCharsets.UTF_8));
                    unconsumed.get(queue).add("" + i);
                }
                channel.waitForConfirmsOrDie();
            }
        }

        private void changePolicy(String queue, String definition) throws Exception {
            awaitRest();
            JsonNode preview = putPolicy(queue, definition, "?dry-run=true").json();
            savePolicy(queue, definition);
            boolean isWarned = preview.path("unsynchronised").asInt() > 0;
            for (JsonNode change : preview.path("queues")) {
                List<String> after = change.path("after").values().stream()
                        .map(JsonNode::asString)
                        .toList();
                await(queue + " as in " + preview).untilAsserted(() -> {
                    List<JsonNode> replicas = new ArrayList<>(
                            view(queue).at("/replication/replicas").values());
                    replicas.removeIf(each -> !isWarned
                            && each.path("running").asBoolean()
                            && !each.path("in_sync").asBoolean());
                    assertThat(replicas)
                            .map(each -> each.path("node").asString())
                            .containsAll(after);
                });
            }
            if (isWarned) {
                await().until(() ->
                        view(queue).at("/replication/safety/needs_sync").asBoolean());
            }
            outcomes.merge(isWarned ? "preview: stays unsynchronised" : "preview: no warning", 1, Integer::sum);
        }

        /**
         * A prediction is only valid for the current state, so wait until no running mirror is about to join or to be
         * dropped.
         */
        private void awaitRest() {
            List<JsonNode> last = new ArrayList<>();
            await().pollInterval(Duration.ofMillis(500)).until(() -> {
                List<JsonNode> now = new ArrayList<>();
                boolean isAtRest = true;
                for (JsonNode queue : api(survivor, "GET", "/queues/%2F", "").json()) {
                    JsonNode replication = queue.path("replication");
                    now.add(replication);
                    boolean isWaiting = replication.at("/safety/needs_sync").asBoolean();
                    for (JsonNode replica : replication.path("replicas")) {
                        isAtRest &= !queue.path("state").asString().matches("running|syncing")
                                || !replica.path("running").asBoolean()
                                || replica.path("in_sync").asBoolean()
                                || (isWaiting && replica.path("behind").asLong(0) > 0);
                    }
                }
                isAtRest &= now.equals(last);
                last.clear();
                last.addAll(now);
                return isAtRest;
            });
        }

        private void takeAway(int node, boolean isStop) throws Exception {
            if (isStop) {
                cluster.stop(node);
            } else {
                cluster.kill(node);
            }
            await().until(() -> !cluster.isUsable(survivor)
                    || api(survivor, "GET", "/healthchecks/node/" + Cluster.name(node), "")
                            .body()
                            .contains("is down"));
        }

        private void takeVictimAway(boolean isStop, boolean isAllInSync) throws Exception {
            String query = (isStop ? "stop=" : "lose=") + Cluster.name(victim);
            JsonNode forecast = api(survivor, "GET", "/what-if?" + query, "").json();
            Answer check = api(victim, "GET", "/health/checks/node-is-mirror-sync-critical", "");
            Map<String, JsonNode> before = new HashMap<>();
            for (String queue : QUEUES) {
                before.put(queue, view(queue));
            }
            if (isAllInSync) {
                assertThat(forecast.path("safe").asBoolean()).as("%s", forecast).isTrue();
                assertThat(check.status()).isEqualTo(200);
            }

            takeAway(victim, isStop);
            assertThat(api(victim, "GET", "/health/checks/local-alarms", "").status())
                    .isEqualTo(503);
            assertThat(api(victim, "GET", "/overview", "").json().path("node").asString())
                    .isEqualTo(Cluster.name(victim));
            assertThat(forecast.path("majority").asBoolean()).isEqualTo(cluster.isRunning(third));
            if (!cluster.isRunning(third)) {
                await().until(() -> !cluster.isUsable(survivor));
                outcomes.merge("no majority: paused", 1, Integer::sum);
                return;
            }
            for (String queue : QUEUES) {
                compare(queue, effectOn(queue, forecast), before.get(queue), check);
            }
        }

        private void compare(String queue, String predicted, JsonNode before, Answer check) throws Exception {
            String happened = !isLed(queue) ? "stops" : consume(queue) ? "all messages" : "incomplete";
            outcomes.merge("what_if " + predicted + ": " + happened, 1, Integer::sum);
            if (happened.equals("all messages")) {
                assertThat(predicted).as(queue).isIn("none", "fails_over", "incomplete");
                return;
            }
            assertThat(predicted).as(queue).isEqualTo(happened);
            assertThat(before.at("/replication/safety/verdict").asString()).isNotEqualTo("safe");
            if (!before.path("slave_nodes").isEmpty()) {
                assertThat(check.json().path("queues").findValuesAsString("name"))
                        .contains(queue);
            }
            if (happened.equals("incomplete")) {
                JsonNode now = view(queue).path("replication");
                assertThat(now.at("/safety/verdict").asString()).isEqualTo("incomplete");
                assertThat(now.at("/replicas/0/behind").asInt(0))
                        .isEqualTo(unconsumed.get(queue).size());
            }
        }

        private static String effectOn(String queue, JsonNode forecast) {
            return forecast.path("effects").values().stream()
                    .filter(effect ->
                            effect.path("queues").findValuesAsString("name").contains(queue))
                    .map(effect -> effect.path("effect").asString())
                    .findFirst()
                    .orElse("none");
        }

        private JsonNode view(String queue) throws Exception {
            return api(survivor, "GET", "/queues/%2F/" + queue, "").json();
        }

        private boolean isLed(String queue) throws Exception {
            return view(queue).path("state").asString("").matches("running|syncing");
        }

        /** Takes what the queue has. Returns whether all its messages have arrived by now. */
        private boolean consume(String queue) throws Exception {
            try (Connection connection = cluster.connect(survivor)) {
                Channel channel = connection.createChannel();
                for (GetResponse next; (next = channel.basicGet(queue, true)) != null; ) {
                    unconsumed.get(queue).remove(new String(next.getBody(), StandardCharsets.UTF_8));
                }
            }
            return unconsumed.get(queue).isEmpty();
        }
    }
}
