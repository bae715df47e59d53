package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;

import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeParametersTest {
    private static final String CAP = "{\"value\":{\"pattern\":\"\",\"definition\":{\"max-length\":5}}}";

    private static ControlFixture node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            operator_policy                | {"pattern":"","definition":{"max-length":5}} | notes":[]
            vhost-limits                   | {"max-queues":5}                             | notes":[]
            federation-upstream            | {"uri":"amqp://"}                            | notes":[]
            federation-upstream-set        | [{"upstream":"a"}]                           | notes":[]
            exchange-delete-in-progress    | true                                         | has no effect
            imported_definition_hash_value | '"abc"'                                      | has no effect
            """)
    void theApiAndAnImportAcceptTheSameComponents(String component, String value, String note) {
        String path = "/parameters/" + component + "/%2F/limits";
        String file = "{\"parameters\":[{\"vhost\":\"/\",\"component\":\"%s\",\"name\":\"limits\",\"value\":%s}]}"
                .formatted(component, value);

        expect(201, node.ask("PUT", path, "{\"value\":" + value + "}"));
        expect(200, component, node.get(path));
        expect(200, component, node.get("/parameters"));
        expect(200, "{\"unchanged\":1}", node.ask("POST", "/definitions?report=true", file));
        expect(204, node.ask("DELETE", path, ""));
        expect(404, node.get(path));
        expect(200, note, node.ask("POST", "/definitions?report=true", file));
        expect(204, node.ask("DELETE", path, ""));
    }

    @Test
    void onlyAnAdministratorChangesAnOperatorPolicy() {
        expect(201, node.ask("PUT", "/users/maker", "{\"password\":\"p\",\"tags\":\"policymaker\"}"));
        expect(
                201,
                node.ask("PUT", "/permissions/%2F/maker", "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}"));
        String path = "/parameters/operator_policy/%2F/cap";

        expect(401, node.ask("PUT", path, CAP, "maker"));
        expect(201, node.ask("PUT", path, CAP, "guest"));
        expect(401, node.ask("DELETE", path, "", "maker"));
        expect(400, "not recognised", node.ask("PUT", path, CAP.replace("max-length", "queue-mode")));

        expect(200, "\"max-length\":5", node.get("/operator-policies/%2F/cap"));
        expect(204, node.ask("DELETE", path, "", "guest"));
    }

    @Test
    void aPolicyIsNotAParameter() {
        expect(400, "policies may not be set using this method", node.ask("PUT", "/parameters/policy/%2F/p", CAP));
        expect(400, "policies may not be cleared", node.ask("DELETE", "/parameters/policy/%2F/p", ""));
    }
}
