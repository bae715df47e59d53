package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Export and import of definitions over the control API. */
class DefinitionsApiTest {
    @TempDir
    static Path directory;

    private static ControlFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void definitionsAreExportedAndImported() {
        String file =
                "{\"vhosts\":[{\"name\":\"imp\"}],\"queues\":[{\"name\":\"i.q\",\"vhost\":\"imp\",\"durable\":true,"
                        + "\"auto_delete\":false,\"arguments\":{\"x-max-length\":3}}],\"exchanges\":[{\"name\":\"i.e\","
                        + "\"vhost\":\"imp\",\"type\":\"fanout\",\"durable\":true,\"auto_delete\":false,\"internal\":false,"
                        + "\"arguments\":{}}],\"bindings\":[{\"source\":\"i.e\",\"vhost\":\"imp\",\"destination\":\"i.q\","
                        + "\"destination_type\":\"queue\",\"routing_key\":\"k\",\"arguments\":{}}],\"policies\":[{\"vhost\":"
                        + "\"imp\",\"name\":\"p\",\"pattern\":\"^i\",\"apply-to\":\"queues\",\"definition\":{\"ha-mode\":\"all\"},"
                        + "\"priority\":0}]}";
        expect(204, node.ask("POST", "/definitions", file));
        Reply exported = node.get("/definitions/imp");
        expect(200, "\"name\":\"i.q\"", exported);
        assertThat(exported.body())
                .contains("\"source\":\"i.e\"", "\"ha-mode\":\"all\"")
                .doesNotContain("users");
        expect(200, "\"name\":\"imp\"", node.get("/definitions"));
        expect(204, node.ask("POST", "/definitions", file));
        expect(400, "failed_to_parse_json", node.ask("POST", "/definitions", "[]"));
        expect(
                400,
                "{\\\"missing )\\\",1}",
                node.ask(
                        "POST",
                        "/definitions",
                        "{\"policies\":[{\"vhost\":\"/\",\"name\":\"x\",\"pattern\":\"(\",\"definition\":{\"ha-mode\":\"all\"}}]}"));
        expect(
                400,
                "vhost 'nosuch' does not exist",
                node.ask("POST", "/definitions", "{\"queues\":[{\"name\":\"x\",\"vhost\":\"nosuch\"}]}"));
        expect(
                400,
                "NUL character",
                node.ask(
                        "POST",
                        "/definitions",
                        "{\"users\":[{\"name\":\"a\\u0000\",\"password\":\"p\",\"tags\":[]}]}"));
        expect(
                400,
                "unknown exchange type 'fanuot'",
                node.ask(
                        "POST",
                        "/definitions",
                        "{\"exchanges\":[{\"name\":\"x\",\"vhost\":\"/\",\"type\":\"fanuot\"}]}"));
        expect(
                400,
                "invalid arg 'x-message-ttl' for queue 'x' in vhost '/': {value_negative,-1}",
                node.ask(
                        "POST",
                        "/definitions",
                        "{\"queues\":[{\"name\":\"x\",\"vhost\":\"/\",\"arguments\":{\"x-message-ttl\":-1}}]}"));
        expect(204, node.ask("DELETE", "/vhosts/imp", ""));
    }

    @Test
    void anImportRefusesPermissionsWithAPatternThatNoNodeCanMatch() {
        for (String kind : new String[] {"permissions", "topic_permissions"}) {
            expect(
                    400,
                    "write '(?:){99999}' should be a regular expression",
                    node.ask(
                            "POST",
                            "/definitions",
                            "{\"" + kind + "\":[{\"user\":\"guest\",\"vhost\":\"/\",\"exchange\":\"x\","
                                    + "\"configure\":\".*\",\"write\":\"(?:){99999}\",\"read\":\".*\"}]}"));
        }
    }

    @Test
    void anInvalidImportChangesNothing() {
        expect(201, node.ask("PUT", "/vhosts/atomic", "{}"));
        Reply refused = node.ask(
                "POST",
                "/definitions",
                "{\"policies\":[{\"vhost\":\"atomic\",\"name\":\"good\",\"pattern\":\"\",\"definition\":"
                        + "{\"max-length\":5}},{\"vhost\":\"atomic\",\"pattern\":\"\",\"definition\":{\"max-length\":5}}]}");
        expect(400, "policies[1] in vhost 'atomic': refused: no name", refused);
        expect(200, "[]", node.get("/policies/atomic"));
        expect(
                400,
                "max-connections",
                node.ask(
                        "POST",
                        "/definitions",
                        "{\"users\":[{\"name\":\"u\",\"tags\":\"\",\"limits\":{\"max-connections\":\"many\"}}]}"));
        expect(404, node.get("/users/u"));
        expect(204, node.ask("DELETE", "/vhosts/atomic", ""));
    }

    @Test
    void anImportKeepsExistingObjects() {
        String file = "{\"queues\":[{\"name\":\"re.q\",\"vhost\":\"/\",\"durable\":true,\"auto_delete\":false,"
                + "\"arguments\":{\"x-max-length\":9}}]}";
        expect(204, node.ask("POST", "/definitions", file));
        expect(204, node.ask("POST", "/definitions", file.replace("9", "5").replace("true", "false")));
        expect(200, "\"x-max-length\":9", node.get("/queues/%2F/re.q"));
        expect(204, node.ask("DELETE", "/queues/%2F/re.q", ""));
    }
}
