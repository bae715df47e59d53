package io.leveret.ctl.verb.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessVerbsTest extends CtlTest {
    private static final int EXIT_SIGTERM = 143;

    /** Prints a line and then waits, with the command line of a node in a directory whose name is not UTF-8. */
    private static final String NODE =
            "exec /bin/sh -c 'echo; read line' \"$0\" -jar \"$(printf '/\\326\\320/node-service.jar')\"";

    @ParameterizedTest
    @ValueSource(ints = {10, 5_000})
    void stopRecognisesANodeByItsCommandLine(int optionLength, @TempDir Path directory) throws Exception {
        Process node = new ProcessBuilder("/bin/sh", "-c", NODE, "x".repeat(optionLength)).start();
        try {
            assertThat(node.getInputStream().read()).isEqualTo('\n');
            Path pidFile = Files.writeString(directory.resolve("pid"), node.pid() + "\n");

            Run stop = run("stop", pidFile.toString());

            assertThat(stop.status()).as(stop.err()).isZero();
            assertThat(node.waitFor()).isEqualTo(EXIT_SIGTERM);
        } finally {
            node.destroyForcibly();
        }
    }
}
