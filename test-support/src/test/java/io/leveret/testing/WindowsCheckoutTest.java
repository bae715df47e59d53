package io.leveret.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks out git's index with the defaults of Git for Windows. */
class WindowsCheckoutTest {
    @Test
    void onlyBatchFilesGetWindowsLineEndings(@TempDir Path checkout) throws IOException {
        git("checkout-index", "--all", "--prefix=" + checkout + "/");

        assertThat(git("--work-tree=" + checkout, "ls-files", "--eol"))
                .filteredOn(line -> line.matches("i/lf +w/crlf .*"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(".bat"));
    }

    @Test
    void fileNamesAreValidOnWindowsAndMacOs() throws IOException {
        assertThat(git("ls-files"))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .contains("dockerfile")
                .doesNotHaveDuplicates()
                .noneMatch(name -> name.matches(".*[:*?\"<>|].*|(.*/)?(aux|con|nul|prn|com\\d|lpt\\d)([./].*)?"));
    }

    private static List<String> git(String... args) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "git",
                "-C",
                "..",
                "-c",
                "core.autocrlf=true",
                "-c",
                "core.symlinks=false",
                "-c",
                "core.quotePath=false");
        builder.command().addAll(List.of(args));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output.lines().toList();
    }
}
