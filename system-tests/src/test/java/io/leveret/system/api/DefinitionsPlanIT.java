package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Changes the policy of a mirrored queue with definitions files, through the CLI and the HTTP API. */
@OnSharedCluster
class DefinitionsPlanIT {
    private static final String QUEUE = "/api/queues/plan/jobs";

    @TempDir
    private Path directory;

    private Cluster cluster;

    private static String definitions(String policy, String keys) {
        return "{'vhosts':[{'name':'plan'}],'queues':[{'vhost':'plan','name':'jobs','durable':true}],\n"
                + "'policies':[{'vhost':'plan','name':'" + policy + "','pattern':'jobs','definition':{" + keys + "}}]}";
    }

    private String write(String text) throws IOException {
        return Files.writeString(directory.resolve("definitions.json"), text).toString();
    }

    @BeforeEach
    void createMirroredQueue() throws Exception {
        cluster = Cluster.shared();
        String file = definitions("base", "'ha-mode':'all'");
        String id = cluster.api("POST", "/api/definitions-plan", file)
                .json()
                .path("id")
                .asString();
        assertThat(cluster.api("POST", "/api/definitions-apply?dry-run=true&plan=" + id, file)
                        .status())
                .isEqualTo(400);
        assertThat(cluster.api("POST", "/api/definitions-apply?plan=" + id, file)
                        .status())
                .isEqualTo(200);
        awaitQueue(0);
    }

    @AfterEach
    void deleteVhost() throws Exception {
        cluster.api("DELETE", "/api/vhosts/plan", "");
    }

    private void awaitQueue(int messages) {
        Awaitility.await().untilAsserted(() -> {
            JsonNode queue = cluster.get(QUEUE);
            assertThat(queue.path("synchronised_slave_nodes").size()).isEqualTo(2);
            assertThat(queue.path("messages").asInt(-1)).isEqualTo(messages);
        });
    }

    @Test
    void renamingPolicyKeepsMirrorsInSync() throws Exception {
        cluster.api(
                "POST",
                "/api/exchanges/plan/amq.default/publish",
                "{'routing_key':'jobs','properties':{},'payload':'m','payload_encoding':'string'}");
        String file = write(definitions("renamed", "'ha-mode':'all'"));
        assertThat(cluster.ctl(2, "apply", "--yes", "--prune", "policies", file).out())
                .contains("Applied: 1 created, 0 updated, 1 removed")
                .doesNotContain("Loses messages", "Disrupts clients", "Less protection");
        // Synchronisation is manual, so a mirror that was dropped would not be in sync again.
        awaitQueue(1);
        assertThat(cluster.ctl(3, "plan", "--prune", "policies", file).code()).isZero();
    }

    @Test
    void importAnnouncesLostMirrorsAndRecordsOldPolicy() throws Exception {
        String file = write(definitions("base", "'max-length':77"));
        assertThat(cluster.ctl(1, "import_definitions", "--dry-run", file).out())
                .containsPattern("Less protection in vhost 'plan': .*ha-mode");
        Cluster.Output imported = cluster.ctl(1, "import_definitions", file);
        assertThat(imported.code()).isZero();
        assertThat(imported.err()).containsPattern("Warning: Less protection .*ha-mode");
        assertThat(cluster.get("/api/timeline?kind=policy&vhost=plan&last=1").toString())
                .containsSubsequence("before", "ha-mode", "after", "max-length");
    }

    @Test
    void invalidFileNamesLineAndChangesNothing() throws Exception {
        String before =
                cluster.api("GET", "/api/definitions/plan?stable=true", "").body();
        assertThat(before).startsWith("{\n  \"bindings\": [],\n");
        assertThat(cluster.api("POST", "/api/definitions-apply", definitions("base", "'ha-mode':'most'"))
                        .body())
                .contains("line 2: policies[0]");
        assertThat(cluster.api("GET", "/api/definitions/plan?stable=true", "").body())
                .isEqualTo(before);
    }
}
