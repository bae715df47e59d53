package io.leveret.system.differential;

import static io.leveret.system.differential.MqttDifferences.MOSQUITTO;
import static io.leveret.system.differential.MqttDifferences.RABBITMQ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Mosquitto;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares MQTT with RabbitMQ 3.13.7, and with Mosquitto for the features that RabbitMQ lacks. Against Mosquitto, Leveret
 * has literal topics. {@code -Ddifferential.only=REGEX} selects scenarios by their names.
 */
@Tag("rabbitmq")
class MqttDifferentialIT {
    private static final long FIRST_SEED = Long.getLong("differential.from", 1);
    private static final int ROUNDS = Integer.getInteger("differential.rounds", 10);
    private static final Pattern SELECTION = Pattern.compile(System.getProperty("differential.only", ""));
    private static final int STEPS = 120;

    private final Deque<AutoCloseable> brokers = new ArrayDeque<>();

    private interface Scenario {
        void run(MqttSide reference, MqttSide actual) throws Exception;
    }

    /** Runs a scenario against a reference broker and Leveret, neither of which has any state yet. */
    private interface Runner {
        void run(Scenario scenario) throws Exception;
    }

    @AfterEach
    void stop() throws Exception {
        while (!brokers.isEmpty()) {
            brokers.pop().close();
        }
    }

    @TestFactory
    Stream<DynamicTest> matchesRabbitMq(@TempDir Path files) throws Exception {
        int port = FreePorts.choose(1).get(0);
        Files.writeString(files.resolve("enabled_plugins"), "[rabbitmq_management,rabbitmq_mqtt].");
        Files.writeString(files.resolve("rabbitmq.conf"), "mqtt.listeners.tcp.1 = 127.0.0.1:" + port + "\n");
        RabbitMqCluster rabbit = stopLater(RabbitMqCluster.startFrom(files));
        Cluster leveret = stopLater(Cluster.start("mqtt-differential", 1, settings(false)));
        return tests(MqttDifferences.read(RABBITMQ), scenario -> {
            try (MqttSide actual = new MqttSide(leveret.mqttPort(1), new MqttVhost(leveret));
                    MqttSide reference = new MqttSide(port, new MqttVhost(rabbit))) {
                scenario.run(reference, actual);
            }
        });
    }

    /** Mosquitto has no vhosts, so each scenario gets its own process. */
    @TestFactory
    Stream<DynamicTest> matchesMosquitto() throws Exception {
        Cluster leveret = stopLater(Cluster.start("mqtt-differential-literal", 1, settings(true)));
        return tests(MqttDifferences.read(MOSQUITTO), scenario -> {
            try (Mosquitto mosquitto = startMosquitto(leveret);
                    MqttSide actual = new MqttSide(leveret.mqttPort(1), new MqttVhost(leveret));
                    MqttSide reference = new MqttSide(mosquitto.port(), null)) {
                scenario.run(reference, actual);
            }
        });
    }

    /** Interrupts each exchange after each of its packets. */
    @TestFactory
    Stream<DynamicTest> resumesLikeMosquitto() throws Exception {
        Cluster leveret = stopLater(Cluster.startWithoutAdmin("mqtt-interruptions", 1, settings(true)));
        Mosquitto mosquitto = stopLater(startMosquitto(leveret));
        MqttDifferences differences = MqttDifferences.read(MOSQUITTO);
        return select(MqttInterruption.Plan.all().stream()
                .map(plan -> dynamicTest(
                        plan.name(),
                        () -> assertThat(differences.mask(plan.name(), MqttInterruption.run(leveret.mqttPort(1), plan)))
                                .as(plan.name())
                                .isEqualTo(
                                        differences.mask(plan.name(), MqttInterruption.run(mosquitto.port(), plan))))));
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

    private <T extends AutoCloseable> T stopLater(T broker) {
        brokers.push(broker);
        return broker;
    }

    private static Map<String, String> settings(boolean hasLiteralTopics) {
        return Map.of(
                "LEVERET_MQTT",
                "true",
                "LEVERET_BIND",
                "127.0.0.1",
                "LEVERET_MQTT_LITERAL_TOPICS",
                String.valueOf(hasLiteralTopics));
    }

    private static Mosquitto startMosquitto(Cluster leveret) throws Exception {
        return new Mosquitto(
                leveret.directory(),
                "allow_duplicate_messages true",
                "queue_qos0_messages true",
                "max_queued_messages 0",
                "max_inflight_messages 0");
    }

    private static Stream<DynamicTest> tests(MqttDifferences differences, Runner runner) {
        Map<String, Scenario> scenarios = new LinkedHashMap<>();
        for (MqttDifferences.Case known : differences.cases()) {
            scenarios.put(String.join("; ", known.steps()), (reference, actual) -> {
                runCase(differences.broker(), reference, known.steps(), known.reference());
                runCase("Leveret", actual, known.steps(), known.leveret());
            });
        }
        LongStream.range(FIRST_SEED, FIRST_SEED + ROUNDS)
                .forEach(seed -> scenarios.put(
                        "seed " + seed, (reference, actual) -> runProgram(seed, differences, reference, actual)));
        return select(scenarios.entrySet().stream()
                .map(scenario -> dynamicTest(scenario.getKey(), () -> runner.run(scenario.getValue()))));
    }

    private static Stream<DynamicTest> select(Stream<DynamicTest> tests) {
        return tests.filter(test -> SELECTION.matcher(test.getDisplayName()).find());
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
}
