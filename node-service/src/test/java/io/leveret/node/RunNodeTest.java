package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The environment in which bin/run-node and bin/run-admin start the JVM. */
class RunNodeTest {
    @TempDir
    Path folder;

    private String locale(Map<String, String> given) throws IOException, InterruptedException {
        return run("run-node", "echo \"$LC_MESSAGES, ${LC_CTYPE-none}, ${LC_ALL-none}\"", given);
    }

    /** The output of a command that stands in for java. */
    private String run(String script, String command, Map<String, String> given)
            throws IOException, InterruptedException {
        Path java = Files.createDirectories(folder.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        ProcessBuilder builder = new ProcessBuilder("../bin/" + script);
        // The shell prints a warning if this machine lacks the locale.
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(each -> each.startsWith("LC_"));
        builder.environment().putAll(given);
        builder.environment().put("PATH", java.getParent() + ":" + System.getenv("PATH"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    /** The journal recognises a full disk by the error text of the operating system, so that must be English. */
    @Test
    void errorTextsAreEnglishAndFileNamesKeepTheirEncoding() throws IOException, InterruptedException {
        assertThat(locale(Map.of())).isEqualTo("C, none, none");
        assertThat(locale(Map.of("LC_MESSAGES", "de_DE.UTF-8", "LC_CTYPE", "fr_FR.UTF-8")))
                .isEqualTo("C, fr_FR.UTF-8, none");
        assertThat(locale(Map.of("LC_ALL", "de_DE.UTF-8"))).isEqualTo("C, de_DE.UTF-8, none");
    }

    /** Java 25 warns of this option, and a later one will refuse it. */
    @Test
    void onlyAJavaThatKnowsTheSamplingIntervalGetsIt() throws IOException, InterruptedException {
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"21.0.4\"\n");
        assertThat(run("run-node", "echo \"$@\"", Map.of())).contains("PerfDataSamplingInterval");
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"25\"\n");
        assertThat(run("run-node", "echo \"$@\"", Map.of())).doesNotContain("PerfDataSamplingInterval");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run-node", "run-admin"})
    void onlyTheOwnerMayReadTheData(String script) throws IOException, InterruptedException {
        assertThat(run(script, "touch '" + folder + "/data' && mkdir '" + folder + "/inner'", Map.of()))
                .isEmpty();
        assertThat(Files.getPosixFilePermissions(folder.resolve("data")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(folder.resolve("inner")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
}
