package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Protected vhosts and users, as in RabbitMQ 4. */
class DeletionProtectionTest {
    private static final String PROTECTED = "\"protected_from_deletion\":true";

    private static ControlFixture node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory, Map.of("LEVERET_DEFAULT_QUEUE_TYPE", "quorum"));
        node.define(FeatureFlags.changeToEnable(Feature.VHOST_PROTECTION.flag()));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static ControlFixture.Reply importVhost(ControlFixture target, String name, String metadata) {
        String file = "{'vhosts':[{'name':'" + name + "','metadata':{" + metadata + "}}]}";
        return target.ask("POST", "/definitions?report=true", file.replace('\'', '"'));
    }

    @Test
    void aVhostKeepsItsProtectionUntilThatIsRemoved() {
        expect(201, node.ask("PUT", "/vhosts/kept", "{" + PROTECTED + "}"));
        expect(200, "\"protected_from_deletion\":false", node.get("/vhosts/kept"));
        expect(204, node.ask("POST", "/vhosts/kept/deletion/protection", ""));
        expect(204, node.ask("POST", "/vhosts/kept/deletion/protection", ""));
        expect(204, node.ask("PUT", "/vhosts/kept", "{\"tracing\":true,\"default_queue_type\":\"classic\"}"));
        expect(200, importVhost(node, "kept", "'description':'d','default_queue_type':'quorum'"));
        expect(412, "disable_vhost_deletion_protection", node.ask("DELETE", "/vhosts/kept", ""));

        expect(204, node.ask("DELETE", "/vhosts/kept/deletion/protection", ""));
        expect(204, node.ask("DELETE", "/vhosts/kept", ""));
        expect(404, node.ask("POST", "/vhosts/kept/deletion/protection", ""));
    }

    @Test
    void anExportCarriesTheProtectionAndAnImportSetsOrClearsIt() {
        expect(200, importVhost(node, "ledger", PROTECTED));
        expect(200, "\"default_queue_type\":\"quorum\"," + PROTECTED, node.get("/definitions"));
        String export = node.get("/definitions").body();
        expect(200, "neither true nor false", importVhost(node, "ledger", "'protected_from_deletion':'no'"));
        expect(412, node.ask("DELETE", "/vhosts/ledger", ""));

        expect(200, "\"updated\":1", importVhost(node, "ledger", "'protected_from_deletion':false"));
        expect(204, node.ask("DELETE", "/vhosts/ledger", ""));
        expect(204, node.ask("POST", "/definitions?restore=true", export));
        expect(412, node.ask("DELETE", "/vhosts/ledger", ""));
    }

    @Test
    void withoutTheFeatureFlagNothingPretendsToProtect(@TempDir Path directory) throws Exception {
        try (ControlFixture mixed = new ControlFixture(directory)) {
            expect(200, "it is not protected from deletion", importVhost(mixed, "v", PROTECTED));
            expect(400, "vhost_protection is disabled", mixed.ask("POST", "/vhosts/v/deletion/protection", ""));
            expect(204, mixed.ask("DELETE", "/vhosts/v/deletion/protection", ""));
            expect(204, mixed.ask("DELETE", "/vhosts/v", ""));
        }
    }

    @Test
    void onlyTheCliAndAnImportChangeAProtectedUser() {
        String refusal = "only the CLI can change or delete it";
        expect(201, node.ask("PUT", "/users/plain", "{\"tags\":\"\"}", "guest"));
        expect(201, node.ask("PUT", "/users/system", "{\"tags\":\"protected\"}", "guest"));
        expect(400, refusal, node.ask("PUT", "/users/system", "{\"tags\":\"\"}", "guest"));
        expect(400, refusal, node.ask("DELETE", "/users/system", "", "guest"));
        expect(400, refusal, node.ask("POST", "/users/bulk-delete", "{\"users\":[\"plain\",\"system\"]}", "guest"));
        expect(200, node.get("/users/plain"));

        String file = "{\"users\":[{\"name\":\"system\",\"password\":\"p\",\"tags\":[\"protected\"]}]}";
        String note = "although it has the tag protected";
        expect(200, note, node.ask("POST", "/definitions?report=true", file, "guest"));
        assertThat(node.ask("POST", "/definitions?report=true", file, "guest").body())
                .doesNotContain(note);
        expect(204, node.ask("PUT", "/users/system", "{\"tags\":\"protected,monitoring\"}"));
        expect(204, node.ask("DELETE", "/users/system", ""));
    }
}
