package io.leveret.system.differential;

import static io.leveret.system.differential.MqttDifferences.MOSQUITTO;
import static io.leveret.system.differential.MqttDifferences.RABBITMQ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.FreePorts;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares MQTT with RabbitMQ 3.13.7, and with Mosquitto for the features that RabbitMQ lacks. */
@Tag("rabbitmq")
class MqttDifferentialIT {
    private static final String MOSQUITTO_PROGRAM = "/usr/sbin/mosquitto";
    private static final long FIRST_SEED = Long.getLong("differential.from", 1);
    private static final int ROUNDS = Integer.getInteger("differential.rounds", 10);
    private static final int STEPS = 120;

    private static RabbitMqCluster rabbit;
    private static int rabbitPort;
    private static Cluster leveret;

    private interface Scenario {
        void run(MqttSide reference, MqttSide actual) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path files) throws Exception {
        Requirement.needs("Debian's mosquitto", "/usr/bin/test", "-x", MOSQUITTO_PROGRAM);
        rabbitPort = FreePorts.choose(1).get(0);
        Files.writeString(files.resolve("enabled_plugins"), "[rabbitmq_management,rabbitmq_mqtt].");
        Files.writeString(files.resolve("rabbitmq.conf"), "mqtt.listeners.tcp.1 = 127.0.0.1:" + rabbitPort + "\n");
        rabbit = RabbitMqCluster.startFrom(files);
        leveret = Cluster.start("mqtt-differential", 1, Map.of("LEVERET_MQTT", "true", "LEVERET_BIND", "127.0.0.1"));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable broker : new AutoCloseable[] {rabbit, leveret}) {
            if (broker != null) {
                broker.close();
            }
        }
    }

    @TestFactory
    Stream<DynamicTest> matchesRabbitMq() throws Exception {
        return tests(MqttDifferences.read(RABBITMQ));
    }

    @TestFactory
    Stream<DynamicTest> matchesMosquitto() throws Exception {
        return tests(MqttDifferences.read(MOSQUITTO));
    }

    @ParameterizedTest
    @ValueSource(strings = {RABBITMQ, MOSQUITTO})
    void manualListsEachDifference(String broker) throws Exception {
        String manual =
                Files.readString(Cluster.HOME.resolve("docs/reference/mqtt.md")).replaceAll("\\s+", " ");
        assertThat(MqttDifferences.read(broker).citations())
                .isNotEmpty()
                .filteredOn(words -> !manual.contains(words))
                .isEmpty();
    }

    private static Stream<DynamicTest> tests(MqttDifferences differences) {
        return Stream.concat(
                differences.cases().stream()
                        .map(known ->
                                test(differences.broker(), String.join("; ", known.steps()), (reference, actual) -> {
                                    runCase(differences.broker(), reference, known.steps(), known.reference());
                                    runCase("Leveret", actual, known.steps(), known.leveret());
                                })),
                LongStream.range(FIRST_SEED, FIRST_SEED + ROUNDS)
                        .mapToObj(seed -> test(
                                differences.broker(),
                                "seed " + seed,
                                (reference, actual) -> runProgram(seed, differences, reference, actual))));
    }

    private static void runCase(String broker, MqttSide side, List<String> steps, String expected) throws Exception {
        for (String step : steps) {
            side.observe();
            side.run(step);
        }
        eventually()
                .untilAsserted(() -> assertThat(String.join(
                                "; ", side.observe().stream().sorted().toList()))
                        .as("%s after %s", broker, steps)
                        .matches(expected));
    }

    private static void runProgram(long seed, MqttDifferences differences, MqttSide reference, MqttSide actual) {
        MqttProgram program = new MqttProgram(seed, differences.broker().equals(RABBITMQ));
        List<String> history = new ArrayList<>();
        for (List<String> steps = program.firstSteps();
                history.size() < STEPS;
                steps = program.nextSteps(reference::isConnected)) {
            for (String step : steps) {
                history.add(step);
                try {
                    reference.run(step);
                    actual.run(step);
                    eventually()
                            .untilAsserted(() -> assertThat(differences.normalize(step, actual.observe()))
                                    .isEqualTo(differences.normalize(step, reference.observe())));
                } catch (Exception e) {
                    throw new AssertionError(
                            "-Ddifferential.from=" + seed + " differs from " + differences.broker() + " after:\n"
                                    + String.join("\n", history),
                            e);
                }
            }
        }
    }

    /** Markers do not cover shared queues, the HTTP API, or a will that is still being routed. */
    private static ConditionFactory eventually() {
        return await().pollInSameThread().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(10));
    }

    private static DynamicTest test(String broker, String name, Scenario scenario) {
        return dynamicTest(name, () -> {
            try (MqttSide actual = new MqttSide(leveret.mqttPort(1), new MqttVhost(leveret))) {
                if (broker.equals(MOSQUITTO)) {
                    runWithMosquitto(scenario, actual);
                } else {
                    try (MqttSide reference = new MqttSide(rabbitPort, new MqttVhost(rabbit))) {
                        scenario.run(reference, actual);
                    }
                }
            }
        });
    }

    /** Mosquitto has no vhosts, so each scenario gets its own process. */
    private static void runWithMosquitto(Scenario scenario, MqttSide actual) throws Exception {
        int port = FreePorts.choose(1).get(0);
        Path config = Files.write(
                leveret.directory().resolve("mosquitto.conf"),
                List.of(
                        "listener " + port + " 127.0.0.1",
                        "allow_anonymous true",
                        "allow_duplicate_messages true",
                        "queue_qos0_messages true",
                        "max_queued_messages 0",
                        "max_inflight_messages 0",
                        "set_tcp_nodelay true"));
        Process process = new ProcessBuilder(MOSQUITTO_PROGRAM, "-c", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(leveret.directory().resolve("mosquitto.out").toFile())
                .start();
        try (MqttSide reference = await().ignoreException(ConnectException.class)
                .until(() -> new MqttSide(port, null), Objects::nonNull)) {
            scenario.run(reference, actual);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
