package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts that write a startup cache, with a shell script in place of Java. */
@Timeout(120)
class PrepareScriptsTest {
    private static final String JAVA = """
            #!/bin/sh
            for option; do
              case $option in -XX:SharedArchiveFile=* | -XX:AOTCache=*) cache=${option#*=} ;; esac
            done
            [ -n "$cache" ] || exit 0
            echo classes >"$cache"
            """;

    @TempDir
    private Path directory;

    private Path lib;

    @ParameterizedTest
    @CsvSource({
        "prepare-node, node-service, 17, jsa",
        "prepare-node, node-service, 25, aot",
        "prepare-admin, admin-ui, 25, jsa"
    })
    void writesTheCacheInDirectoriesWithSpaces(String script, String module, int java, String kind) throws Exception {
        assertThat(start(script, module, java, "").waitFor()).isZero();

        assertThat(lib.resolve(module + "." + kind)).hasContent("classes");
        assertThat(lib.resolve(module + ".stamp")).hasContent(Integer.toString(java));
    }

    @ParameterizedTest
    @CsvSource({"prepare-node, node-service, 25", "prepare-admin, admin-ui, 17"})
    void terminationLeavesNoProcessAndNoPartialCache(String script, String module, int java) throws Exception {
        Process prepare = start(script, module, java, "echo \"$cache\" >started; exec tail -f /dev/null");
        Path started = directory.resolve("started");
        await().until(() -> Files.exists(started) && Files.size(started) > 0);
        List<ProcessHandle> children = prepare.descendants().toList();
        try {
            prepare.destroy();

            assertThat(prepare.waitFor()).isNotZero();
            assertThat(children).isNotEmpty().noneMatch(ProcessHandle::isAlive);
            assertThat(lib.toFile().list()).containsExactly(module + ".jar");
            assertThat(Path.of(Files.readString(started).strip()).getParent()).doesNotExist();
        } finally {
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private Process start(String script, String module, int javaVersion, String afterWrite) throws IOException {
        lib = Files.createDirectory(directory.resolve("my lib"));
        Files.createFile(lib.resolve(module + ".jar"));
        Path java = Files.createDirectory(directory.resolve("bin")).resolve("java");
        assertThat(Files.writeString(java, JAVA + afterWrite).toFile().setExecutable(true))
                .isTrue();
        Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"" + javaVersion + "\"\n");
        ProcessBuilder builder =
                new ProcessBuilder(Path.of("../bin", script).toAbsolutePath().toString(), lib.toString());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", directory.toString());
        builder.environment()
                .put(
                        "TMPDIR",
                        Files.createDirectory(directory.resolve("my tmp")).toString());
        return builder.directory(directory.toFile()).start();
    }
}
