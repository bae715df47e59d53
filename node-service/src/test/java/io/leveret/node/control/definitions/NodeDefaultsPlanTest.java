package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;

import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.http.Json;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The defaults that a node gives a new vhost must not leave work for a second plan. */
class NodeDefaultsPlanTest {
    @Test
    void secondPlanIsEmpty(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "LEVERET_DEFAULT_QUEUE_TYPE", "quorum",
                "LEVERET_VHOST_DEFAULTS",
                        "default_policies.operator.short.max_length=5\ndefault_limits.vhosts.all.max_queues=3");
        String file = "{\"vhosts\":[{\"name\":\"v\",\"metadata\":{}}],\"parameters\":[]}";
        String query = "?prune=parameters,operator_policies";
        try (ControlFixture node = new ControlFixture(directory, settings)) {
            List.of(Feature.POLICY_BATCHES, Feature.ATOMIC_DELETION)
                    .forEach(feature -> node.define(FeatureFlags.changeToEnable(feature.flag())));
            expect(200, "max-queues", node.ask("POST", "/definitions-plan", file));
            String id = Json.MAPPER
                    .readTree(
                            node.ask("POST", "/definitions-plan" + query, file).body())
                    .path("id")
                    .asString();

            expect(200, node.ask("POST", "/definitions-apply" + query + "&plan=" + id, file));

            expect(200, "\"changes\":[]", node.ask("POST", "/definitions-plan" + query, file));
            expect(200, "quorum", node.get("/vhosts/v"));
        }
    }
}
