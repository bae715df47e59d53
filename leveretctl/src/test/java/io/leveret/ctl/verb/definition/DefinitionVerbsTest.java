package io.leveret.ctl.verb.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.ControlClient;
import io.leveret.model.view.ImportReport;
import io.leveret.model.view.ImportedObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how definitions are read and imported. */
class DefinitionVerbsTest extends CtlTest {

    @Test
    void jsonWithSingleBackslashesIsAccepted(@TempDir Path directory) throws IOException {
        String policy = "PUT /policies/%2F/p {\"pattern\":\"^ha\\\\.\",\"definition\":{\"ha-mode\":\"all\"},"
                + "\"priority\":0,\"apply-to\":\"all\"}";
        answers.put(policy.substring(0, policy.indexOf(" {")), "201");
        assertThat(run("set_policy", "p", "^ha\\.", "{'ha-mode':'all',}").status())
                .isZero();
        String parameter = "PUT /parameters/c/%2F/n {\"value\":{\"pattern\":\"a\\\\.b\"}}";
        answers.put(parameter.substring(0, parameter.indexOf(" {")), "201");
        assertThat(run("set_parameter", "c", "n", "{\"pattern\": \"a\\.b\"} // b")
                        .status())
                .isZero();
        String definitions = "POST /definitions?report=true {\"queues\":[{\"name\":\"a\\\\-b\"}]}";
        answers.put(
                definitions.substring(0, definitions.indexOf(" {")),
                "200 {\"imported\":true,\"counts\":{},\"objects\":[],\"omitted\":0}");
        Path file = Files.writeString(directory.resolve("a.json"), "\uFEFF{\"queues\": [{\"name\": \"a\\-b\"},]}");
        assertThat(run("import_definitions", file.toString()).status()).isZero();
        assertThat(requests).contains(policy, parameter, definitions);
        Files.writeString(file, "{\n  \"queues\": [}");
        assertThat(run("import_definitions", file.toString()).err())
                .contains("(error: line 2, column 14: unexpected '}', expected a value)");
    }

    @Test
    void anImportShowsItsNotesAndADryRunShowsAll(@TempDir Path files) throws Exception {
        List<ImportedObject> objects = List.of(
                new ImportedObject("queues[0]", "/", "q", ImportedObject.Result.CREATED, List.of()),
                new ImportedObject("queues[1]", "/", "log", ImportedObject.Result.SKIPPED, List.of("no streams")));
        answers.put(
                "POST /definitions?report=true",
                "200 " + ControlClient.JSON.writeValueAsString(ImportReport.of(true, objects)));
        answers.put(
                "POST /definitions?dry-run=true",
                "200 " + ControlClient.JSON.writeValueAsString(ImportReport.of(false, objects)));
        String file = Files.writeString(files.resolve("a.json"), "{}").toString();
        assertThat(run("import_definitions", "--dry-run", file).out())
                .contains("queues[0] 'q' in vhost '/': created", "would give: 1 skipped, 1 created.");
        assertThat(run("import_definitions", file).out())
                .contains("'log' in vhost '/': skipped: no streams")
                .doesNotContain("queues[0]");
    }
}
