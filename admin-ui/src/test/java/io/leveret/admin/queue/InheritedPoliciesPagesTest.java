package io.leveret.admin.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.Samples;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicationView;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SafetyView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class InheritedPoliciesPagesTest extends WithoutBrowserTest {
    private static QueueView unsynchronised(String name, String... inherited) {
        QueueView queue = Samples.queues().get(1);
        SafetyView safety = SafetyView.of(SafetyReason.NOT_SYNCHRONISED, Map.of(), true);
        ReplicationView replication = new ReplicationView(
                4, true, 0, null, safety, queue.replication().replicas());
        ObjectNode tree = (ObjectNode) Json.toTree(Samples.with(queue, replication));
        tree.put("name", name).put("policy", "<top>").set("inherited_policies", Json.toTree(List.of(inherited)));
        return Json.fromTree(tree, QueueView.class);
    }

    @Test
    void listsShowAndFilterByInheritedPolicies() throws Exception {
        NODE.shows("/queues", List.of(unsynchronised("deep", "ha-all", "x", "y"), unsynchronised("flat")));
        logIn("guest", "pw");

        assertThat(get("/queues").body())
                .contains(">&lt;top&gt;</a> + <a", ">ha-all</a> + <a", ">2\u00a0more<", ">flat<");
        assertThat(get("/queues?in=%2F&policy=y").body())
                .contains(">deep<", "Policy y 1")
                .doesNotContain(">flat<");
        assertThat(get("/queues?in=other&policy=y").body()).doesNotContain(">deep<");
        assertThat(get("/policies").body())
                .contains("Policy ha-all leaves mirrors of 1 queue", "/queues?in=%2F&amp;policy=ha-all");
    }
}
