package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Generates clients from the served OpenAPI document as the manual says, compiles them unchanged, and uses them. */
@OnSharedCluster
class GeneratedClientsIT {
    /** Not valid UTF-8. */
    private static final byte[] BODY = {0, -1, -61, 10};

    @Test
    void documentPassesRedoclysLinter(@TempDir Path directory) throws Exception {
        new OpenApiTools(Cluster.shared(), directory)
                .run(
                        "env",
                        "REDOCLY_TELEMETRY=off",
                        "REDOCLY_SUPPRESS_UPDATE_NOTICE=true",
                        OpenApiTools.path("node_modules/.bin/redocly"),
                        "lint",
                        "--format=stylish",
                        "openapi.json");
    }

    @Test
    void typeScriptClientWorks(@TempDir Path directory) throws Exception {
        OpenApiTools tools = generate(directory, "typescript-fetch --type-mappings QueueArguments=object");
        Files.copy(Path.of(OpenApiTools.path("main.ts")), directory.resolve("main.ts"));
        tools.run(
                OpenApiTools.path("node_modules/.bin/tsc"),
                "--strict",
                "--target",
                "es2020",
                "--module",
                "commonjs",
                "main.ts");

        assertClientWorks(tools, "generated-typescript", "node", "main.js");
    }

    @Test
    void javaClientWorks(@TempDir Path directory) throws Exception {
        OpenApiTools tools = generate(directory, "java");
        try (Stream<Path> files = Files.walk(directory.resolve("src/main/java"))) {
            Files.write(
                    directory.resolve("sources"),
                    files.filter(Files::isRegularFile)
                            .map(file -> directory.relativize(file).toString())
                            .toList());
        }
        String classPath = "classes:" + OpenApiTools.path("target/dependency/*");
        tools.run(
                "javac",
                "-J-XX:TieredStopAtLevel=1",
                "-encoding",
                "UTF-8",
                "-cp",
                classPath,
                "-d",
                "classes",
                "@sources",
                OpenApiTools.path("Main.java"));

        assertClientWorks(tools, "generated-java", "java", "-cp", classPath, "Main");
    }

    private static OpenApiTools generate(Path directory, String generatorAndOptions) throws Exception {
        OpenApiTools tools = new OpenApiTools(Cluster.shared(), directory);
        tools.run(Stream.concat(
                        Stream.of("java", "-XX:TieredStopAtLevel=1", "-jar", OpenApiTools.path("target/generator.jar")),
                        Stream.of(("generate -i openapi.json -g " + generatorAndOptions).split(" ")))
                .toArray(String[]::new));
        return tools;
    }

    private static void assertClientWorks(OpenApiTools tools, String queue, String... command) throws Exception {
        Cluster cluster = Cluster.shared();
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(queue, true, false, false, Map.of());
            channel.confirmSelect();
            channel.basicPublish("", queue, null, BODY);
            channel.waitForConfirmsOrDie(60_000);

            List<String> output = tools.run(Stream.concat(Stream.of(command), Stream.of(cluster.adminUrl(), queue))
                    .toArray(String[]::new));

            assertThat(output)
                    .contains(
                            "matched 1",
                            "queue " + queue + " has policy " + queue,
                            "page " + queue,
                            "body [0, -1, -61, 10]");
            assertThat(cluster.get("/api/policies/%2F/" + queue).path("definition"))
                    .isEqualTo(new JsonMapper().valueToTree(Map.of("ha-mode", "exactly", "ha-params", 2)));
            assertThat(cluster.get("/api/queues/%2F/" + queue + "-declared").path("arguments"))
                    .isEqualTo(new JsonMapper().valueToTree(Map.of("x-max-length", 5, "x-owner", "shop")));
        } finally {
            cluster.api("DELETE", "/api/queues/%2F/" + queue + "-declared", "");
            cluster.api("DELETE", "/api/policies/%2F/" + queue, "");
            cluster.api("DELETE", "/api/queues/%2F/" + queue, "");
        }
    }
}
