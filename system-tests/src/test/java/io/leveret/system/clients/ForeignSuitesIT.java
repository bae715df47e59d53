package io.leveret.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the tests that client libraries bring along, unchanged, and compares what fails with the list in {@code
 * foreign-suites.txt}. Some of them connect to no other port than 5672.
 */
@Tag("suites")
@Isolated("the suites race with their own timers, and lose beside another class")
class ForeignSuitesIT {
    private static final Path EXPECTED = Path.of("src/test/resources/foreign-suites.txt");
    private static final int PORT = 5672;
    private static final int ATTEMPTS = 3;

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        Requirement.needs("Debian's golang-go", "/usr/bin/go", "version");
        for (String library : List.of("rabbitmq/amqp091-go", "streadway/amqp")) {
            Requirement.needs(
                    "Debian's package of " + library,
                    "/usr/bin/test",
                    "-e",
                    ForeignSuite.GO + "/src/github.com/" + library + "/integration_test.go");
        }
        Requirement.needs(
                "mocha (npm ci --ignore-scripts in " + ForeignSuite.PACKAGES + ")",
                "/usr/bin/test",
                "-e",
                ForeignSuite.PACKAGES + "/node_modules/.bin/mocha");
        try (ServerSocket free = new ServerSocket(PORT, 1, InetAddress.getLoopbackAddress())) {
            assertThat(free.isBound()).isTrue();
        } catch (IOException e) {
            throw new IOException("port 5672 must be free, because some suites connect to no other", e);
        }
        cluster = Cluster.start("suites", 3, Map.of(Cluster.FIRST_AMQP_PORT, String.valueOf(PORT)));
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void queuesOfTheSameNode(ForeignSuite suite) throws Exception {
        compare(suite, "same", "{\"ha-mode\":\"nodes\",\"ha-params\":[\"" + Cluster.name(1) + "\"]}");
    }

    @ParameterizedTest
    @EnumSource
    void queuesOfAnotherNode(ForeignSuite suite) throws Exception {
        compare(suite, "other", "{\"ha-mode\":\"nodes\",\"ha-params\":[\"" + Cluster.name(2) + "\"]}");
    }

    @ParameterizedTest
    @EnumSource
    void mirroredQueues(ForeignSuite suite) throws Exception {
        compare(suite, "mirrored", "{\"ha-mode\":\"all\"}");
    }

    private static void compare(ForeignSuite suite, String way, String policy) throws Exception {
        cluster.policy("suites", ".*", policy);
        Path directory = Files.createDirectories(cluster.directory().resolve(suite + "-" + way));
        Map<String, Boolean> passed = suite.runAll(directory);
        Map<String, String> expected = expected(suite);
        repeatVarying(suite, directory, expected, passed);
        List<String> surprises = new ArrayList<>();
        passed.forEach((test, isPassed) -> {
            if (isPassed == "fails".equals(expected.get(test))) {
                surprises.add(test + (isPassed ? " passes" : " fails"));
            }
        });
        System.out.printf(
                "%s, %s: %d of %d tests passed%n",
                suite, way, passed.values().stream().filter(each -> each).count(), passed.size());
        assertThat(passed).as("tests that ran, see %s", directory).hasSizeGreaterThanOrEqualTo(suite.size());
        assertThat(passed)
                .as("tests of %s", EXPECTED)
                .containsKeys(expected.keySet().toArray(String[]::new));
        assertThat(surprises)
                .as("what %s does not expect; see %s", EXPECTED, directory)
                .isEmpty();
    }

    /** Repeats the tests that vary and have not passed yet, and updates their results. */
    private static void repeatVarying(
            ForeignSuite suite, Path directory, Map<String, String> expected, Map<String, Boolean> passed)
            throws Exception {
        for (int attempt = 2; attempt <= ATTEMPTS; attempt++) {
            List<String> failed = passed.keySet().stream()
                    .filter(test -> !passed.get(test) && "varies".equals(expected.get(test)))
                    .toList();
            if (failed.isEmpty()) {
                return;
            }
            Path output = Files.createDirectories(Path.of(directory + "-" + attempt));
            Map<String, Boolean> repeated = suite.runOnly(output, failed);
            System.out.printf("%s: %s%n", output.getFileName(), repeated);
            failed.forEach(test -> passed.put(test, repeated.getOrDefault(test, false)));
        }
    }

    /** The listed tests, with the word for what they do. */
    private static Map<String, String> expected(ForeignSuite suite) throws IOException {
        Map<String, String> expected = new HashMap<>();
        for (String line : Files.readAllLines(EXPECTED)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] parts = line.split(" \\| ", 4);
                assertThat(parts).as(line).hasSize(4);
                assertThat(parts[1]).as(line).isIn("fails", "varies");
                if (ForeignSuite.valueOf(parts[0]) == suite) {
                    expected.put(parts[2], parts[1]);
                }
            }
        }
        return expected;
    }
}
