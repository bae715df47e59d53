package io.leveret.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs bin/leveretctl with a script in the place of Java, which prints the locale that it gets. */
@EnabledOnOs(OS.LINUX)
class LauncherLocaleTest {
    @ParameterizedTest
    @CsvSource({"HOME, /, C.UTF-8", "LANG, POSIX, C.UTF-8", "LC_ALL, C, C.UTF-8", "LANG, zh_CN.GBK, ''"})
    void aMissingLocaleBecomesUtf8AndAChosenOneStays(
            String variable, String value, String expected, @TempDir Path directory) throws Exception {
        Files.createDirectory(directory.resolve("lib"));
        Path java = Files.writeString(directory.resolve("java"), "#!/bin/sh\nprintf %s \"${LC_ALL:-}\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        ProcessBuilder launcher = new ProcessBuilder("../bin/leveretctl", "version");
        launcher.environment().clear();
        launcher.environment()
                .putAll(Map.of(
                        "PATH",
                        directory + ":/usr/bin:/bin",
                        "LEVERET_CTL_LIB",
                        directory.toString(),
                        variable,
                        value));
        assertThat(launcher.start().getInputStream()).hasContent(expected);
    }
}
