package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Runs a process of its own, because the result depends on how G1 works. It waits for a minute of quiet. */
class HeapShrinkerTest {
    @Test
    void aFragmentedHeapIsReturned() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder command =
                new ProcessBuilder(java, "-XX:+UseG1GC", "-Xms48m", "-Xmx1g", Fragmented.class.getName());
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Keeps every twentieth object of 300 MB, so that no region of the heap is empty. */
    static final class Fragmented {
        private Fragmented() {}

        public static void main(String[] arguments) {
            byte[][] bodies = new byte[300_000][1000];
            System.gc();
            Arrays.setAll(bodies, i -> i % 20 == 0 ? bodies[i] : null);
            HeapShrinker.start((what, cause) -> {
                throw new AssertionError(what, cause);
            });
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(Runtime.getRuntime().totalMemory() >> 20)
                            .as("MiB of heap")
                            .isLessThan(100));
            Reference.reachabilityFence(bodies);
        }
    }
}
