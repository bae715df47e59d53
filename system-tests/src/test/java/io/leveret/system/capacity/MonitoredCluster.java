package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * Three nodes that must not exit, run out of memory or close a link. Only {@link #VICTIM} is ever stopped. Used by the test's
 * thread.
 */
final class MonitoredCluster implements AutoCloseable {
    static final List<Integer> NODES = List.of(1, 2, 3);
    static final int VICTIM = 3;

    private static final Duration TIMEOUT = Duration.ofSeconds(Integer.getInteger("overload.patience", 180));
    private static final String LINK_ENDED = "link \\d+ to \\S+ ended";

    final Cluster nodes;
    final ControlApi api;
    private final Set<String> expectedLinkEnds = new HashSet<>();
    private boolean isVictimStopped;

    MonitoredCluster(String name, Map<String, String> settings) throws IOException, InterruptedException {
        nodes = Cluster.startWithoutAdmin(name, NODES.size(), settings);
        api = new ControlApi(nodes);
        await(
                "the feature flags are enabled",
                () -> assertThat(api.get(1, "/feature-flags"))
                        .allMatch(flag -> flag.path("state").asString().equals("enabled")));
    }

    /** Retries an assertion until it holds, but fails as soon as a node does. */
    void await(String description, ThrowingRunnable assertion) {
        await(description, () -> {}, assertion);
    }

    /** @param invariant another assertion whose failure ends the wait */
    void await(String description, ThrowingRunnable invariant, ThrowingRunnable assertion) {
        Awaitility.await(description)
                .atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min(400, 20L * count)))
                .failFast(() -> {
                    check();
                    invariant.run();
                })
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }

    void check() throws IOException {
        assertThat(logLines("OutOfMemoryError|OutOfDirectMemoryError"))
                .as("memory errors in %s", nodes.directory())
                .isEmpty();
        assertThat(NODES)
                .as("running nodes in %s", nodes.directory())
                .allMatch(node -> nodes.isRunning(node) || (node == VICTIM && isVictimStopped));
        assertThat(logLines(LINK_ENDED))
                .filteredOn(line -> !expectedLinkEnds.contains(line) && !(isVictimStopped && isOfVictim(line)))
                .as("closed links in %s", nodes.directory())
                .isEmpty();
    }

    /** Returns when the other nodes have closed their links to it. Its next links must stay open again. */
    void stopVictim(boolean isKill) throws IOException, InterruptedException {
        check();
        String endedByPeer = "link \\d+ to " + Cluster.name(VICTIM) + " ended";
        int before = logLines(endedByPeer).size();
        isVictimStopped = true;
        if (isKill) {
            nodes.kill(VICTIM);
        } else {
            nodes.stop(VICTIM);
        }
        await(
                "the links to the stopped node have ended",
                () -> assertThat(logLines(endedByPeer)).hasSizeGreaterThanOrEqualTo(before + NODES.size() - 1));
        expectedLinkEnds.addAll(logLines(LINK_ENDED));
    }

    void restartVictim() throws IOException {
        nodes.launch(VICTIM);
        isVictimStopped = false;
        await(
                "the stopped node is back",
                () -> assertThat(nodes.isUsable(VICTIM)).isTrue());
    }

    private static boolean isOfVictim(String line) {
        return line.startsWith("rabbit" + VICTIM) || line.contains(" to " + Cluster.name(VICTIM));
    }

    int evictions() throws IOException {
        return logLines("evicted the mirrors").size();
    }

    /** The lines of all nodes that contain the pattern, each prefixed with its node. */
    private List<String> logLines(String regex) throws IOException {
        List<String> found = new ArrayList<>();
        for (int node : NODES) {
            Files.readAllLines(nodes.directory().resolve("rabbit" + node + ".log"), StandardCharsets.ISO_8859_1)
                    .stream()
                    .filter(Pattern.compile(regex).asPredicate())
                    .forEach(line -> found.add("rabbit" + node + ": " + line));
        }
        return found;
    }

    /** Keeps the logs, but deletes the data, which can be gigabytes. */
    @Override
    public void close() throws IOException, InterruptedException {
        nodes.close();
        for (int node : NODES) {
            try (Stream<Path> files = Files.walk(nodes.data(node))) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }
}
