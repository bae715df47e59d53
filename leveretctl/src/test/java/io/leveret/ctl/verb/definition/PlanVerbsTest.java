package io.leveret.ctl.verb.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.ControlClient;
import io.leveret.model.view.DefinitionsPlan;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlanVerbsTest extends CtlTest {
    private static final List<DefinitionsPlan.PlannedChange> CHANGES = List.of(new DefinitionsPlan.PlannedChange(
            "update", "policy", "/", "p", List.of(new DefinitionsPlan.FieldChange("priority", "0", "1"))));

    private String file;

    @BeforeEach
    void writeFile(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("a.json"), "{'queues': [\r\n{'a': [1, 2]}, // one\r\n{}]}")
                .toString();
    }

    private void respond(String path, boolean isApplied, List<DefinitionsPlan.PlannedChange> changes) {
        answers.put(
                "POST " + path,
                "200 "
                        + ControlClient.JSON.writeValueAsString(
                                new DefinitionsPlan("1d", isApplied, changes, List.of(), List.of(), List.of())));
    }

    private Run applyWithInput(String input) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return run("apply", file, "--prune", "policies");
        } finally {
            System.setIn(original);
        }
    }

    @Test
    void exitStatusShowsChanges() {
        respond("/definitions-plan", false, List.of());
        assertThat(run("plan", file).status()).isZero();
        respond("/definitions-plan/v", false, CHANGES);
        Run plan = run("plan", "-p", "v", file);
        assertThat(plan.status()).isEqualTo(2);
        assertThat(plan.out()).contains("update policy 'p' in vhost '/'", "~ priority: 0 -> 1", "Plan 1d");
    }

    @Test
    void namesWhatItDoesNotManageEvenWithoutChanges() {
        answers.put("POST /definitions-plan", """
                200 {"id":"1d","applied":false,"changes":[],"effects":[],"kept":[],"notes":[],"unmanaged":["1 user"]}""");
        assertThat(run("plan", file)).isEqualTo(new Run(0, "Not managed: 1 user.\nNo changes.\n", ""));
    }

    @Test
    void appliesOnlyWithConsent() {
        respond("/definitions-plan?prune=policies", false, CHANGES);
        respond("/definitions-apply?plan=1d&prune=policies", true, CHANGES);
        assertThat(applyWithInput("").status()).isOne();
        assertThat(applyWithInput("no\n").status()).isOne();
        assertThat(requests).noneMatch(request -> request.contains("apply"));
        assertThat(applyWithInput("y\n").out()).contains("Applied: 0 created, 1 updated, 0 removed.");
    }

    @Test
    void errorNamesLine() {
        answers.put("POST /definitions-plan", "400 {\"reason\":\"queues[1]: refused\\nthe number at /queues/0/a\"}");
        assertThat(run("apply", "--yes", file).err()).contains("line 3: queues[1]", "line 2: the number");
    }

    @Test
    void olderNodeReceivesNoImport() {
        assertThat(run("apply", "--yes", file).err()).contains("1.3.0 or later");
        assertThat(requests).noneMatch(request -> request.matches("POST /definitions[/? ].*"));
    }

    @Test
    void stableExportSortsKeysButNotLists() {
        answers.put("GET /definitions?stable=true", "200 {\"b\":[2,1.5],\"a\":{},\"c\":\"\\n\"}");
        assertThat(run("export_definitions", "--stable", "-").out().lines())
                .containsExactly(
                        "{", "  \"a\": {},", "  \"b\": [", "    2,", "    1.5", "  ],", "  \"c\": \"\\n\"", "}");
    }

    @Test
    void goingBackNamesWhatRabbitMqLacks() {
        answers.put("POST /migration/back", "204");
        answers.put("GET /definitions", """
                200 {"parameters":[],"exchanges":[],"bindings":[],
                "policies":[{"vhost":"/","name":"p","pattern":"","apply-to":"all","priority":0,"definition":{"inherit":true,"ha-mode":"all"}}],
                "queues":[{"name":"q","durable":true,"auto_delete":false,"arguments":{"x-max-priority":1,"x-cache-ttl":1}}]}""");
        assertThat(List.of(run("export_definitions", "--for-rabbitmq", "-"), run("migrate", "back")))
                .allSatisfy(run -> assertThat(run.err())
                        .contains("'p' in vhost '/': RabbitMQ 3.13.7 refuses inherit,", "ignores x-cache-ttl,"));
    }
}
