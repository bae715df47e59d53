package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the programs in src/test/openapi, in a directory that has a cluster's {@code openapi.json}. */
final class OpenApiTools {
    private final Path directory;

    OpenApiTools(Cluster cluster, Path directory) throws Exception {
        Requirement.needs(
                "openapi-generator (" + path("install") + ")",
                "/usr/bin/env",
                "test",
                "-e",
                path("target/generator.jar"));
        this.directory = directory;
        Files.writeString(
                directory.resolve("openapi.json"),
                cluster.get("/api/openapi.json").toString());
    }

    static String path(String name) {
        return Cluster.HOME.resolve("system-tests/src/test/openapi") + "/" + name;
    }

    /** Returns the output of a command, which must succeed. */
    List<String> run(String... command) throws Exception {
        Path log = directory.resolve("output.log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("%s ends", List.of(command))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        assertThat(process.exitValue()).as("%s", output).isZero();
        return output.lines().toList();
    }
}
