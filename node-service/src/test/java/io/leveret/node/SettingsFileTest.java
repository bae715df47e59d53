package io.leveret.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.SavedAs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code bin/settings-env} reads the settings file of the archive, in sh, and that of the packages, in Bash. */
class SettingsFileTest {
    private static final int EXIT_CONFIG = 78;

    @TempDir
    private Path directory;

    private final Map<String, String> env = new HashMap<>();

    private record Result(int status, String output) {}

    private Result read(String shell, byte[] content) throws IOException, InterruptedException {
        Path file = Files.write(directory.resolve("leveret.env"), content);
        String choice = shell.equals("bash") ? "package_settings" : "LEVERET_ENV_FILE";
        String script = choice + "=$1; shift; . ../bin/settings-env; exec printenv LEVERET_SECRET";
        ProcessBuilder builder =
                new ProcessBuilder(shell, "-euc", script, "../bin/run-node", file.toString()).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().putAll(env);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }

    private List<Result> readBoth(byte[] content) throws IOException, InterruptedException {
        return List.of(read("sh", content), read("bash", content));
    }

    private void assertRefused(byte[] content, String pattern) throws IOException, InterruptedException {
        assertThat(readBoth(content)).allSatisfy(result -> {
            assertThat(result.status()).isEqualTo(EXIT_CONFIG);
            assertThat(result.output()).containsPattern(pattern).doesNotContain("clover");
        });
    }

    @ParameterizedTest
    @EnumSource
    void theExampleKeepsItsMeaningOrTheEncodingIsNamed(SavedAs form) throws Exception {
        String example = Files.readString(Path.of("../deploy/archive/etc/leveret.env.example"));
        byte[] saved = form.encode(example + "# Grüße\nLEVERET_SECRET='two $$ boots'\n");
        if (form.name().startsWith("UTF_16")) {
            assertRefused(saved, "UTF-16. Save it as UTF-8");
        } else {
            assertThat(readBoth(saved)).containsOnly(new Result(0, "two $$ boots\n"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LEVERET_SECRET=clover$$",
                "export LEVERET_SECRET=\"clover$1\"",
                "LEVERET_SECRET=clover$0",
                "LEVERET_SECRET=clover$#",
                "LEVERET_DEFAULT_PASS=clover$(od -N16 /dev/urandom)",
                "ID=$$; MONITOR_PASS=clover$ID"
            })
    void aValueThatDiffersBetweenProcessesIsRefusedWithItsLine(String line) throws Exception {
        assertRefused(
                SavedAs.CR_LF.encode("# LEVERET_SECRET=\nLEVERET_DATA=/data\n" + line + "\nLEVERET_ZONE=a\n"),
                "leveret.env:3 \\w+(SECRET|PASS): the value differs from one process to the next");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LEVERET_SECRET=clover$field", "LEVERET_SECRET = x"})
    void aLineThatTheShellCannotRunIsNamed(String line) throws Exception {
        String text = "LEVERET_DATA=/data\n\n" + line + "\n";
        String pattern = "(?s) 3: .*the shell cannot run .*leveret.env.*single quotes";
        assertRefused(text.getBytes(UTF_8), pattern);
        assertRefused(SavedAs.CR_LF.encode(text), pattern);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            LEVERET_SECRET=$(echo a)`echo b`\\$                         | ab$
            A=a; if [ $A = a ]; then LEVERET_SECRET="${B:-b} $A"; fi   | b a
            LEVERET_SECRET=$(basename "$(dirname "$0")")               | bin
            LEVERET_SECRET=a; LEVERET_JAVA_OPTS=-Xlog:gc:gc-$$.log     | a
            """)
    void theFileIsStillAShellScript(String line, String secret) throws Exception {
        assertThat(readBoth(line.getBytes(UTF_8))).containsOnly(new Result(0, secret + "\n"));
    }

    /** Imitates Bash 3, which exits with status 0 after an unset variable. */
    @Test
    void anExitWithoutAStatusIsAnErrorInBash3() throws Exception {
        assertRefused("BASH_VERSION=3.2.57; exit 0".getBytes(UTF_8), "the shell cannot run");
    }

    @Test
    void noShellHasTheFileInItsArguments() throws Exception {
        Path arguments = directory.resolve("arguments");
        // Minimal Linux systems have no ps.
        String printArguments = OS.LINUX.isCurrentOs() ? "cat /proc/$$/cmdline" : "ps -ww -o args= -p $$";
        String text = "LEVERET_SECRET=clover\n" + printArguments + " >>'" + arguments + "'\n";

        assertThat(readBoth(text.getBytes(UTF_8))).containsOnly(new Result(0, "clover\n"));
        assertThat(Files.readString(arguments)).contains("settings_names").doesNotContain("clover");
    }

    @Test
    void theEnvironmentWinsExceptInThePackages() throws Exception {
        env.put("LEVERET_SECRET", "outer");

        assertThat(readBoth("LEVERET_SECRET=inner".getBytes(UTF_8)))
                .containsExactly(new Result(0, "outer\n"), new Result(0, "inner\n"));
        assertThat(read("sh", "LEVERET_SECRET=$$".getBytes(UTF_8))).isEqualTo(new Result(0, "outer\n"));
    }
}
