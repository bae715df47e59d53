package io.leveret.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.util.stream.Stream;

/** Runs Prometheus's checker of metrics and rules. */
public final class Promtool {
    private static final String PROGRAM = "/usr/bin/promtool";

    private Promtool() {}

    /** Runs a command with this standard input, and asserts that it succeeds. */
    public static void run(String input, String... arguments) throws Exception {
        Requirement.needs("promtool, of the package prometheus,", PROGRAM, "--version");
        Process process = new ProcessBuilder(
                        Stream.concat(Stream.of(PROGRAM), Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
