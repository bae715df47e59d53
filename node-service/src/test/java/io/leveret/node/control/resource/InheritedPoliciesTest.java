package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.QueueGroup;
import io.leveret.model.view.ExchangeView;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class InheritedPoliciesTest {
    @Test
    void listsNameEveryPolicyThatApplies(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            node.define(FeatureFlags.changeToEnable(Feature.POLICY_INHERITANCE.flag()));
            put(node, "policies", "top", "{'pattern':'','priority':2,'definition':{'inherit':true,'max-length':9}}");
            put(node, "policies", "base", "{'pattern':'^a','priority':1,'definition':{'alternate-exchange':'x'}}");
            put(node, "policies", "displaced", "{'pattern':'^a','definition':{'max-length':1}}");
            put(node, "queues", "a", "{}");
            put(node, "queues", "b", "{}");
            put(node, "exchanges", "a", "{'type':'direct'}");

            assertThat(get(node, "/queue-list/groups", QueueGroup[].class))
                    .extracting(group -> group.example().policies())
                    .containsExactly(List.of("top", "base"), List.of("top"));
            assertThat(get(node, "/exchanges/%2F/a", ExchangeView.class).policies())
                    .containsExactly("top", "base");
            assertThat(node.get("/queues/%2F/b").body())
                    .contains("\"policy\":\"top\"")
                    .doesNotContain("inherited_policies");
        }
    }

    private static void put(ControlFixture node, String kind, String name, String body) {
        expect(201, node.ask("PUT", "/" + kind + "/%2F/" + name, body.replace('\'', '"')));
    }

    private static <T> T get(ControlFixture node, String path, Class<T> type) {
        return JsonMapper.shared().readValue(node.get(path).body(), type);
    }
}
