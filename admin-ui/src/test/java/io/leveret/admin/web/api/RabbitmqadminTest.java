package io.leveret.admin.web.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.testing.SavedAs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Downloads the script as users do, and runs it with Python against the admin. */
class RabbitmqadminTest extends AdminTest {
    private record Run(int status, String out, String err) {}

    @TempDir
    private Path directory;

    private Path script;

    @BeforeEach
    void download() throws IOException {
        script = directory.resolve("rabbitmqadmin");
        try (InputStream in = URI.create("http://localhost:" + port + "/cli/rabbitmqadmin")
                .toURL()
                .openStream()) {
            Files.copy(in, script);
        }
    }

    private Run run(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("python3", script.toString(), "-P", Integer.toString(port)));
        command.addAll(List.of("-H", "localhost", "-u", "guest", "-p", "pw"));
        command.addAll(List.of(words));
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("HOME", directory.toString());
        Process process =
                builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        process.getOutputStream().close();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    @Test
    void thePageAndTheScriptNeedNoLogin() throws IOException {
        assertThat(Files.readString(script)).startsWith("#!/usr/bin/env python3\n");
        for (String address : List.of("/cli", "/cli/", "/cli/index.html")) {
            try (InputStream page =
                    URI.create("http://localhost:" + port + address).toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("href=\"/cli/rabbitmqadmin\"");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theConfigurationFileMayComeFromAnyEditor(SavedAs form) throws Exception {
        Files.write(directory.resolve(".rabbitmqadmin.conf"), form.encode("[default]\nvhost = shop\n"));
        NODE.on("PUT /queues/shop/q", request -> FakeNode.empty(201));

        assertThat(run("declare", "queue", "name=q")).isEqualTo(new Run(0, "queue declared\n", ""));
    }

    @Test
    void aQuotedNumberInTheConfigurationFileIsNamed() throws Exception {
        Files.writeString(directory.resolve(".rabbitmqadmin.conf"), "[default]\nrequest_timeout = \"5\"\n");

        assertThat(run("list", "users").err()).contains("request_timeout must be a number, without quotes");
    }

    @Test
    void listsHaveTheFormatsOfScripts() throws Exception {
        assertThat(run("list", "users", "name", "tags")).isEqualTo(new Run(0, """
                                +-------+---------------+
                                | name  |     tags      |
                                +-------+---------------+
                                | guest | administrator |
                                | mon   | monitoring    |
                                +-------+---------------+
                                """, ""));
        assertThat(run("-f", "tsv", "list", "users", "name", "tags").out())
                .isEqualTo("name\ttags\nguest\tadministrator\nmon\tmonitoring\n");
        assertThat(run("-f", "bash", "list", "users").out()).isEqualTo("guest mon\n");
        assertThat(run("-f", "kvp", "list", "users", "name").out()).isEqualTo("name=\"guest\"\nname=\"mon\"\n");
    }

    @Test
    void declareSendsTheTypesOfJson() throws Exception {
        NODE.on("PUT /queues/a%2Fb/q%201", request -> FakeNode.empty(201));
        Run run = run("declare", "queue", "name=q 1", "durable=false", "arguments={\"x-max-length\":5}", "-V", "a/b");
        assertThat(run).isEqualTo(new Run(0, "queue declared\n", ""));
        assertThat(NODE.received())
                .filteredOn(request -> request.method().equals("PUT"))
                .singleElement()
                .satisfies(request -> assertThat(request.body())
                        .contains("\"durable\":false", "\"auto_delete\":false", "{\"x-max-length\":5}"));
    }

    @Test
    void aRefusalIsAnErrorWithItsReason() throws Exception {
        Run missing = run("-V", "nosuch", "delete", "queue", "name=q");
        assertThat(missing.status()).isEqualTo(1);
        assertThat(missing.err()).isEqualTo("*** Not found: /api/queues/nosuch/q\n\n");
        assertThat(run("-p", "wrong", "list", "users").err()).startsWith("*** Access refused: /api/users");
        assertThat(run("declare", "queue").err()).contains("ERROR: mandatory argument \"name\" is required");
        assertThat(run("declare", "queue", "name=q", "durable=maybe").err()).contains("true or false, not \"maybe\"");
    }

    @Test
    void messagesAreReadIntoAFile() throws Exception {
        NODE.on(
                "POST /queues/%2F/q/get",
                request -> FakeNode.json(
                        200,
                        List.of(Map.of(
                                "payload",
                                "aGk=",
                                "payload_encoding",
                                "base64",
                                "payload_bytes",
                                2,
                                "properties",
                                Map.of(),
                                "exchange",
                                "",
                                "routing_key",
                                "q",
                                "redelivered",
                                false,
                                "message_count",
                                0))));
        Path file = directory.resolve("payload");
        assertThat(run("get", "queue=q", "payload_file=" + file).status()).isZero();
        assertThat(file).hasContent("hi");
    }
}
