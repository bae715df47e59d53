package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Checks for programs that a test needs. */
public final class Requirement {
    private Requirement() {}

    /**
     * Fails the test when the probe fails, because a skipped test would pass for a green one.
     *
     * @param why what is missing
     * @param probe a command, with its path, that succeeds when nothing is missing
     */
    public static void met(String why, String... probe) throws Exception {
        boolean isThere = Files.isExecutable(Path.of(probe[0]))
                && new ProcessBuilder(probe)
                                .redirectErrorStream(true)
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                                .start()
                                .onExit()
                                .get(60, TimeUnit.SECONDS)
                                .exitValue()
                        == 0;
        assertThat(isThere)
                .as("%s. .ci/install installs what the tests need", why)
                .isTrue();
    }

    /** Checks for a program. @param what the program's name, as in "haproxy is not installed" */
    public static void needs(String what, String... probe) throws Exception {
        met(what + " is not installed", probe);
    }
}
