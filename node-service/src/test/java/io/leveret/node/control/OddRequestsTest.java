package io.leveret.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.PercentEncoding;
import io.leveret.node.OddValues;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Whatever a node accepts of odd requests, it goes on, lists it, and deletes it. */
@Timeout(600)
class OddRequestsTest {
    private static final JsonMapper JSON = new JsonMapper();

    private static final List<String> LISTS = List.of(
            "/queues",
            "/exchanges",
            "/bindings",
            "/policies",
            "/policies/usage",
            "/operator-policies",
            "/parameters",
            "/shovels",
            "/federation-links",
            "/vhost-limits",
            "/definitions",
            "/overview");

    private ControlFixture node;

    @Test
    void noneStopsANodeOrItsLists(@TempDir Path directory) throws Exception {
        long first = Long.getLong("fuzz.seed", 1);
        try (ControlFixture started = new ControlFixture(directory)) {
            node = started;
            for (long seed = first; seed < first + Integer.getInteger("fuzz.rounds", 1); seed++) {
                Random random = new Random(seed);
                OddValues odd = new OddValues(random, true);
                ControlFixture.expect(201, node.ask("PUT", "/vhosts/a", "{}"));
                for (int i = 0; i < 200; i++) {
                    request(random, odd);
                }
                for (String list : LISTS) {
                    ControlFixture.Reply reply = node.get(list);
                    assertThat(reply.status())
                            .as("seed %d, %s: %s", seed, list, reply.body())
                            .isEqualTo(200);
                    JSON.readTree(reply.body());
                }
                ControlFixture.expect(204, node.ask("DELETE", "/vhosts/a", ""));
                await().until(() -> node.broker().bridges().localBridges().isEmpty());
            }
        }
    }

    private void request(Random random, OddValues odd) {
        String component = odd.component();
        switch (random.nextInt(7)) {
            case 0 -> ask("PUT", Map.of("durable", true, "arguments", odd.arguments()), "queues", "a", odd.name());
            case 1 ->
                ask(
                        "PUT",
                        Map.of("type", odd.exchangeType(), "arguments", odd.arguments()),
                        "exchanges",
                        "a",
                        odd.name());
            case 2 ->
                ask(
                        "POST",
                        Map.of("routing_key", odd.name(), "arguments", odd.arguments()),
                        "bindings",
                        "a",
                        "e",
                        odd.name(),
                        odd.oneOf(List.of("e", "q")),
                        odd.name());
            case 3 ->
                ask(
                        "PUT",
                        Map.of("pattern", odd.pattern(), "definition", odd.policy()),
                        odd.oneOf(List.of("policies", "operator-policies")),
                        "a",
                        odd.name());
            default ->
                ask(
                        "PUT",
                        Collections.singletonMap("value", odd.parameter(component)),
                        "parameters",
                        component,
                        "a",
                        odd.name());
        }
    }

    private void ask(String method, Object body, String... path) {
        String json = JSON.writeValueAsString(body);
        ControlFixture.Reply reply = node.ask(method, PercentEncoding.path(path), json);
        assertThat(reply.status())
                .as("%s %s: %s", List.of(path), json, reply.body())
                .isLessThan(500);
    }
}
