package io.leveret.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads the launchers, because the build has no Windows to run them. */
class WindowsLaunchersTest {
    private static final Path MAIN = Path.of("../bin/windows/leveretctl.bat");

    @Test
    void everyLauncherTellsTheProgramItsName() throws IOException {
        assertThat(MAIN).content().contains("set \"LEVERET_CTL_NAME=%LEVERET_CALLED_AS%\"");
        try (Stream<Path> launchers = Files.list(MAIN.getParent())) {
            assertThat(launchers.filter(each -> !each.equals(MAIN)))
                    .hasSize(5)
                    .allSatisfy(each -> assertThat(each).content().startsWith("@set \"LEVERET_CALLED_AS=%~n0\""));
        }
    }
}
