package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ProcessMemoryTest {
    private static final int HEAP_MEBIBYTES = 256;
    private static final int CHUNK_BYTES = 16 << 10;

    /** Runs in a JVM of its own, with the collector under test. */
    static final class Probe {
        private static final List<byte[]> LIVE = new ArrayList<>();

        private Probe() {}

        @SuppressWarnings("SystemOut") // the test reads it
        public static void main(String[] args) {
            ProcessMemory memory = new ProcessMemory();
            for (int round = 0; round < 12; round++) {
                allocate(100);
                LIVE.clear();
                memory.collect();
            }
            System.out.println(memory.usedBytes() >> 20);
            System.out.println(memory.isHeapFull());
            allocate(HEAP_MEBIBYTES * 83 / 100);
            memory.collect();
            System.out.println(memory.isHeapFull());
        }

        private static void allocate(int mebibytes) {
            for (long bytes = 0; bytes < (long) mebibytes << 20; bytes += CHUNK_BYTES) {
                LIVE.add(new byte[CHUNK_BYTES]);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"G1", "Z"})
    void garbageDoesNotCountAndAFullHeapIsDetected(String collector) throws Exception {
        Process probe = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms" + HEAP_MEBIBYTES + "m",
                        "-Xmx" + HEAP_MEBIBYTES + "m",
                        "-XX:+Use" + collector + "GC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Probe.class.getName())
                .start();
        List<String> lines = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("[")) // warnings of the JVM
                .toList();

        assertThat(probe.waitFor()).as("%s", lines).isZero();
        assertThat(Long.parseLong(lines.get(0))).as("MiB in use").isLessThan(HEAP_MEBIBYTES / 2);
        assertThat(lines.subList(1, 3)).as("heap is full").containsExactly("false", "true");
    }
}
