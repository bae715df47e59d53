package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** The C sources among the test resources. Each changes what a process gets from the operating system. */
public final class Preload {
    private Preload() {}

    /**
     * Compiles a source with {@code cc}.
     *
     * @param name of the source, without {@code .c}
     * @return the library, for the environment variable {@code LD_PRELOAD}
     */
    public static Path library(String name, Path directory) throws IOException, InterruptedException {
        return compile(name, directory.resolve(name + ".so"), "-shared");
    }

    /** Compiles a source that has a main function, and returns the executable. */
    static Path program(String name, Path directory) throws IOException, InterruptedException {
        return compile(name, directory.resolve(name), "-pie");
    }

    private static Path compile(String name, Path output, String kind) throws IOException, InterruptedException {
        Path source = output.resolveSibling(name + ".c");
        try (InputStream text = Preload.class.getResourceAsStream("/" + source.getFileName())) {
            Files.copy(text, source);
        }
        Process compiler = new ProcessBuilder(
                        "cc", kind, "-fPIC", "-O2", "-o", output.toString(), source.toString(), "-ldl")
                .inheritIO()
                .start();
        assertThat(compiler.waitFor(60, TimeUnit.SECONDS)).as("cc ends").isTrue();
        assertThat(compiler.exitValue()).as("exit code of cc").isZero();
        return output;
    }
}
