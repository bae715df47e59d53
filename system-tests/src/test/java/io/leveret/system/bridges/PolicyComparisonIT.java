package io.leveret.system.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.PercentEncoding;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The queues that {@code migrate check} and an import name are exactly those whose policy then differs from RabbitMQ. */
@Tag("rabbitmq")
@OnSharedCluster
class PolicyComparisonIT {
    private static final JsonMapper JSON = new JsonMapper();

    /** Each key that may decide whether a policy applies. The other ha-* keys never come without ha-mode. */
    private static final List<String> KEYS = List.of(
            "'ha-mode':'all'",
            "'queue-mode':'lazy'",
            "'queue-version':2",
            "'queue-master-locator':'random'",
            "'queue-leader-locator':'balanced'",
            "'dead-letter-strategy':'at-most-once'",
            "'delivery-limit':3",
            "'max-in-memory-length':5",
            "'max-in-memory-bytes':5000",
            "'max-age':'1D'",
            "'stream-max-segment-size-bytes':500000",
            "'stream-filter-size-bytes':32",
            "'initial-cluster-size':3",
            "'consumer-timeout':600000",
            "'overflow':'reject-publish-dlx'",
            "'max-length':5");

    @Test
    void exactlyTheQueuesWithAnotherPolicyAreNamed() throws Exception {
        Cluster leveret = Cluster.shared();
        try (RabbitMqCluster rabbit = RabbitMqCluster.startHere()) {
            int queues = declare(rabbit);
            Map<String, String> there = await().until(() -> policies(rabbit), found -> found.size() == queues);
            Cluster.Output check = leveret.ctl(1, "migrate", "check", "--from", rabbit.apiUrl());
            String file = rabbit.api("GET", "/api/definitions/%2F", "").body();
            JsonNode report = JSON.readTree(leveret.api("POST", "/api/definitions/%2F?report=true", file)
                    .body());
            Map<String, String> here = await().until(() -> policies(leveret), found -> found.size() == queues);

            List<String> differing = there.keySet().stream()
                    .filter(queue -> !there.get(queue).equals(here.get(queue)))
                    .toList();
            assertThat(differing).contains("dead-letter-strategy.classic", "queue-mode.quorum", "0-短信");
            assertThat(check.out()).contains(differing.size() + " queues get another policy");
            assertThat(there.keySet())
                    .filteredOn(queue -> check.out().matches("(?sm).*^queues\\s+/\\s+" + queue + "\\s+different.*"))
                    .isEqualTo(differing);
            assertThat(report.path("objects").values())
                    .filteredOn(each -> each.path("notes").toString().contains("applies here"))
                    .extracting(each -> each.path("name").asString())
                    .containsExactlyInAnyOrderElementsOf(differing);
        }
    }

    /** @return the number of queues */
    private static int declare(RabbitMqCluster rabbit) throws Exception {
        assertThat(put(rabbit, "policies/%2F/base", "{'pattern':'','definition':{'message-ttl':600000}}"))
                .isTrue();
        List<String> known = new ArrayList<>();
        for (String pair : KEYS) {
            String key = pair.substring(1, pair.indexOf("':"));
            String policy = "{'pattern':'^%s[.]','priority':1,'definition':{%s}}".formatted(key, pair);
            // Other versions than 3.13 lack some keys.
            if (put(rabbit, "policies/%2F/" + key, policy)) {
                known.add(key);
            }
        }
        for (String key : known) {
            for (String type : List.of("classic", "quorum")) {
                String queue = "{'durable':true,'arguments':{'x-queue-type':'" + type + "'}}";
                assertThat(put(rabbit, "queues/%2F/" + key + "." + type, queue)).isTrue();
            }
        }
        return 2 * known.size() + declareNonAsciiQueues(rabbit);
    }

    private static int declareNonAsciiQueues(RabbitMqCluster rabbit) throws Exception {
        List<String> patterns = List.of("\\\\w+", "\\\\w+$", "\\\\S+$", "..$", "[[:alpha:]]", "[订]", "短信");
        List<String> names = List.of("短信", "计划", "你好", "über");
        for (int i = 0; i < patterns.size(); i++) {
            String policy =
                    "{'pattern':'^%s-%s','priority':1,'definition':{'max-length':5}}".formatted(i, patterns.get(i));
            assertThat(put(rabbit, "policies/%2F/bytes" + i, policy)).isTrue();
            for (String name : names) {
                assertThat(put(rabbit, "queues" + PercentEncoding.path("/", i + "-" + name), "{'durable':true}"))
                        .isTrue();
            }
        }
        return patterns.size() * names.size();
    }

    private static boolean put(RabbitMqCluster rabbit, String path, String body) throws Exception {
        return rabbit.api("PUT", "/api/" + path, body.replace('\'', '"')).status() < 300;
    }

    /** RabbitMQ names a queue's policy only once it has statistics of the queue. */
    private static Map<String, String> policies(BrokerCluster broker) throws Exception {
        Map<String, String> policies = new TreeMap<>();
        for (JsonNode queue :
                JSON.readTree(broker.api("GET", "/api/queues/%2F", "").body())) {
            if (queue.hasNonNull("policy")) {
                policies.put(queue.path("name").asString(), queue.path("policy").asString());
            }
        }
        return policies;
    }
}
