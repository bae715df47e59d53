package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which JVM the launchers start, and with which options and environment. */
class RunNodeTest {
    private static final String PRINT_OPTIONS = "echo \"$@\"";

    @TempDir
    Path directory;

    private record Result(int status, String out, String err) {}

    /** The home of a Java whose program is this command. */
    private Path java(String version, String command) throws IOException {
        Path home = directory.resolve("java " + version);
        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"a b\"\nJAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    private Result run(String script, Path inPath, Map<String, String> given) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("../bin/" + script);
        builder.environment().clear();
        builder.environment().putAll(given);
        builder.environment().put("PATH", inPath.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().put("LEVERET_CTL_LIB", directory.toString());
        Files.createDirectories(directory.resolve("lib"));
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), out.strip(), err.strip());
    }

    private String locale(Map<String, String> given) throws IOException, InterruptedException {
        return run("run-node", java("17", "echo \"$LC_MESSAGES, ${LC_CTYPE-none}, ${LC_ALL-none}\""), given)
                .out();
    }

    /** The journal recognises a full disk by the error text of the operating system, so that must be English. */
    @Test
    void errorTextsAreEnglishAndFileNamesKeepTheirEncoding() throws IOException, InterruptedException {
        assertThat(locale(Map.of())).isEqualTo("C, none, none");
        assertThat(locale(Map.of("LC_MESSAGES", "de_DE.UTF-8", "LC_CTYPE", "fr_FR.UTF-8")))
                .isEqualTo("C, fr_FR.UTF-8, none");
        assertThat(locale(Map.of("LC_ALL", "de_DE.UTF-8"))).isEqualTo("C, de_DE.UTF-8, none");
    }

    @Test
    void aJavaGetsOnlyTheOptionsThatItKnows() throws IOException, InterruptedException {
        assertThat(run("run-node", java("21.0.4", PRINT_OPTIONS), Map.of()).out())
                .contains("-XX:+UseG1GC")
                .doesNotContain("AOT");
        assertThat(run("run-node", java("25", PRINT_OPTIONS), Map.of()).out()).contains("-XX:-AOTAdapterCaching");
    }

    @Test
    void aTinyHeapKeepsSmallRegions() throws IOException, InterruptedException {
        Path java = java("17", PRINT_OPTIONS);
        assertThat(run("run-node", java, Map.of("LEVERET_JAVA_OPTS", "-Xmx256m"))
                        .out())
                .contains("G1HeapRegionSize=4m");
        assertThat(run("run-node", java, Map.of("LEVERET_ROLE", "witness")).out())
                .doesNotContain("G1HeapRegionSize");
        assertThat(run("run-node", java, Map.of("JAVA_TOOL_OPTIONS", "-Xmx64m")).out())
                .doesNotContain("G1HeapRegionSize");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run-node", "run-admin"})
    void onlyTheOwnerMayReadTheData(String script) throws IOException, InterruptedException {
        Path java = java("17", "touch '" + directory + "/data' && mkdir '" + directory + "/inner'");
        assertThat(run(script, java, Map.of())).isEqualTo(new Result(0, "", ""));
        assertThat(Files.getPosixFilePermissions(directory.resolve("data")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(directory.resolve("inner")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"run-node", "run-admin", "leveretctl"})
    void javaHomeComesBeforeThePathUnlessItIsUnusable(String script) throws IOException, InterruptedException {
        Path inPath = java("17.0.15", "echo path");
        assertThat(run(
                        script,
                        inPath,
                        Map.of("JAVA_HOME", java("21", "echo home").toString())))
                .isEqualTo(new Result(0, "home", ""));
        Path old = java("1.8.0_402", "echo old");
        assertThat(run(script, inPath, Map.of("JAVA_HOME", old.toString())))
                .isEqualTo(new Result(
                        0,
                        "path",
                        script + ": JAVA_HOME: " + old + "/bin/java is Java 8, so " + inPath + "/bin/java is used"));
        assertThat(run(script, inPath, Map.of("JAVA_HOME", "/nowhere")).err())
                .contains("/nowhere/bin/java does not exist");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run-node", "run-admin", "prepare-node", "prepare-admin", "leveret", "leveretctl"})
    void anOldJavaIsRefused(String script) throws IOException, InterruptedException {
        Path old = java("11.0.2", "echo 'openjdk version \"11.0.2\" 2019-01-15' >&2");
        Result refusal = new Result(
                69, "", script + ": " + old + "/bin/java is Java 11. Install Java 17 or later, or set JAVA_HOME to it");
        assertThat(run(script, old, Map.of())).isEqualTo(refusal);
        // The shim of a version manager has no such file.
        Files.delete(old.resolve("release"));
        assertThat(run(script, old, Map.of())).isEqualTo(refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "run-admin, LEVERET_JAVA_OPTS, Serial",
        "run-admin, LEVERET_JAVA_OPTS, G1",
        "run-admin, LEVERET_JAVA_OPTS, Z",
        "run-admin, LEVERET_ADMIN_JAVA_OPTS, Parallel",
        "run-admin, JAVA_TOOL_OPTIONS, G1",
        "run-node, LEVERET_JAVA_OPTS, Parallel",
        "run-node, JDK_JAVA_OPTIONS, Serial"
    })
    void aNamedCollectorReplacesOurs(String script, String variable, String collector)
            throws IOException, InterruptedException {
        String version = "exec '%s/bin/java' -Xlog:gc $(echo \"$@\" | sed 's/ -jar .*//') -version";
        Path real = java(Runtime.version().toString(), version.formatted(System.getProperty("java.home")));
        Result result = run(script, real, Map.of(variable, "-Xmx64m -XX:+Use" + collector + "GC"));
        assertThat(result.status()).as(result.toString()).isZero();
        assertThat(result.out()).containsPattern("Using (The )?" + collector);
    }

    @ParameterizedTest
    @CsvSource({
        "run-node, JAVA_TOOL_OPTIONS, , , 48, 2304",
        "run-node, JAVA_TOOL_OPTIONS, -Xms128m -Xmx128m, , 128, 128",
        "run-node, JAVA_TOOL_OPTIONS, -Xmx8g, , 48, 8192",
        "run-node, JAVA_TOOL_OPTIONS, -Xms128m, , 128, 2304",
        "run-node, JAVA_TOOL_OPTIONS, -Xms128m -Xmx1g, -Xmx256m, 128, 256",
        "run-node, JAVA_TOOL_OPTIONS, -Xms1g -Xmx1g, -Xmx256m, 48, 256",
        "run-node, JAVA_TOOL_OPTIONS, -Xms1g, -Xmx256m -XX:+UseSerialGC, 48, 256",
        "run-node, JDK_JAVA_OPTIONS, -XX:MaxHeapSize=512m, , 48, 512",
        "run-node, JDK_JAVA_OPTIONS, -XX:MaxRAM=2g -XX:MaxRAMPercentage=50 -XX:InitialRAMPercentage=6.25, , 128, 1024",
        "run-node, _JAVA_OPTIONS, -Xms128m -Xmx1g, , 128, 1024",
        "run-admin, JAVA_TOOL_OPTIONS, , , 48, 512",
        "run-admin, JAVA_TOOL_OPTIONS, -Xms128m -Xmx1g, , 128, 1024",
        "run-admin, JAVA_TOOL_OPTIONS, -Xms614400k, , 600, 600",
        "run-admin, JAVA_TOOL_OPTIONS, -Xms1g -Xmx1g, -Xmx256m, 48, 256",
        "leveretctl, JAVA_TOOL_OPTIONS, -Xms2g -Xmx2g, , 16, 2048"
    })
    void heapOptionsInTheVariablesOfJavaApply(
            String script, String variable, String value, String own, long initialMebibytes, long maxMebibytes)
            throws IOException, InterruptedException {
        String flags =
                "exec '%s/bin/java' -XX:+PrintFlagsFinal $(echo \"$@\" | sed 's/ -jar .*//; s/ -cp .*//') -version";
        Path real = java(Runtime.version().toString(), flags.formatted(System.getProperty("java.home")));
        Result result = run(
                script,
                real,
                Map.of(variable, value == null ? "" : value, "LEVERET_JAVA_OPTS", own == null ? "" : own));
        assertThat(result.status()).as(result.toString()).isZero();
        assertThat(result.out().lines().filter(line -> line.matches(".* (Initial|Max)HeapSize .*")))
                .map(line -> Long.parseLong(line.strip().split(" +", -1)[3]) >> 20)
                .containsExactly(initialMebibytes, maxMebibytes);
    }

    @ParameterizedTest
    @CsvSource({"run-node, aot, -XX:AOTCache=", "run-admin, jsa, -XX:SharedArchiveFile="})
    void aCacheHoldsForOneJavaAndOneJar(String script, String kind, String option)
            throws IOException, InterruptedException {
        Path jar = Files.createFile(directory.resolve("a.jar"));
        Path cache = Files.createFile(directory.resolve("a." + kind));
        Files.setLastModifiedTime(jar, FileTime.fromMillis(2_000_000));
        Files.setLastModifiedTime(
                Files.writeString(directory.resolve("a.stamp"), "25.0.3\n"), FileTime.fromMillis(2_000_000));
        Map<String, String> given = Map.of("LEVERET_JAR", jar.toString());
        Path same = java("25.0.3", PRINT_OPTIONS);
        assertThat(run(script, same, given).out()).contains(option + cache.toRealPath());

        Result ownChoice = run(script, same, Map.of("LEVERET_JAR", jar.toString(), "LEVERET_JAVA_OPTS", "-Xshare:off"));
        assertThat(ownChoice.out()).contains("-Xshare:off").doesNotContain(option);
        assertThat(ownChoice.err()).isEmpty();

        assertStartsWithout(option, run(script, java("25.0.4", PRINT_OPTIONS), given));
        for (long millis : new long[] {1_000_000, 3_000_000}) {
            Files.setLastModifiedTime(jar, FileTime.fromMillis(millis));
            assertStartsWithout(option, run(script, same, given));
        }
    }

    private static void assertStartsWithout(String option, Result result) {
        assertThat(result.out()).contains("-jar").doesNotContain(option);
        assertThat(result.err()).hasLineCount(1).contains("prepared for another Java or has changed");
    }
}
