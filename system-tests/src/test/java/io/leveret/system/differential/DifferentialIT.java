package io.leveret.system.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.differential.Comparison.Difference;
import io.leveret.system.differential.Comparison.Pace;
import io.leveret.system.differential.Comparison.Result;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Leveret answers random requests as RabbitMQ 3.13.7 does, or the manual says why not.
 *
 * <p>Values are at the edges of their ranges. After each step the test compares reply codes, deliveries, returns,
 * confirms and queue lengths. Messages flow through classic queues, mirrored for odd seeds; quorum queues are only
 * declared. A sequence ends at the first difference that may change the state, and a difference counts only if it
 * repeats at a slower pace.
 *
 * <p>Each {@link Burst} compares where 10,000 messages from concurrent clients end up.
 */
@Tag("rabbitmq")
@OnSharedCluster
class DifferentialIT {
    private static final Pace BRISK = new Pace(2, Duration.ofMillis(500));
    private static final Pace CAREFUL = new Pace(10, Duration.ofSeconds(15));

    private static RabbitMqCluster rabbit;
    private static Cluster leveret;

    private record Target(BrokerCluster cluster) implements Session.Broker {
        @Override
        public int amqpPort() {
            return cluster.amqpPort(1);
        }

        @Override
        public BrokerCluster.Answer api(String method, String path, String body)
                throws IOException, InterruptedException {
            try {
                return cluster.api(method, path, body);
            } catch (IOException closed) {
                if (cluster instanceof RabbitMqCluster) {
                    return cluster.api(
                            method, path, body); // after some errors it closes the connection without saying so
                }
                throw closed;
            }
        }
    }

    @BeforeAll
    static void start() throws Exception {
        rabbit = RabbitMqCluster.startHere(1, "log.console.level = critical\n");
        assertThat(rabbit.get("/api/overview").path("rabbitmq_version").asString())
                .as("the RabbitMQ of system-tests/src/test/install-rabbitmq")
                .isEqualTo("3.13.7");
        leveret = Cluster.shared();
        leveret.policy("mirrored", "^mirrored-", "{\"ha-mode\":\"all\"}");
    }

    @AfterAll
    static void stop() throws Exception {
        if (rabbit != null) {
            rabbit.close();
        }
    }

    static List<Burst> bursts() {
        return Burst.ALL;
    }

    @ParameterizedTest
    @MethodSource("bursts")
    void burstHasSameOutcome(Burst burst) throws Exception {
        Map<String, Integer> expected = BurstRun.run(burst, rabbit, 1, "");
        System.out.println(burst.name() + " on RabbitMQ: " + expected);

        for (String prefix : List.of("single-", "mirrored-")) {
            assertThat(BurstRun.run(burst, leveret, 3, prefix))
                    .as(prefix + burst.name())
                    .isEqualTo(expected);
        }
    }

    @Test
    void eachDifferenceIsKnown() throws Exception {
        long first = Long.getLong("differential.from", 1);
        long rounds = Long.getLong("differential.rounds", 12);
        List<String> unknown = new ArrayList<>();
        long steps = 0;
        long differences = 0;

        Comparison comparison = new Comparison(new Target(rabbit), new Target(leveret));
        for (long seed = first; seed < first + rounds; seed++) {
            Result result = comparison.run(seed, BRISK);
            if (!unknown(result).isEmpty()) {
                result = comparison.run(seed, CAREFUL); // a step may have overtaken the effects of the last one
            }
            steps += result.steps().size();
            differences += result.differences().size();
            for (Difference each : unknown(result)) {
                unknown.add("seed " + seed + ": " + each);
                System.out.println("seed " + seed + ":\n" + String.join("\n", result.steps()) + "\nDifferent: " + each);
            }
        }
        System.out.printf(
                "%d sequences, %d steps, %d differences, %d of them unknown%n",
                rounds, steps, differences, unknown.size());
        assertThat(unknown).isEmpty();
        assertThat(steps).as("known differences leave most steps to compare").isGreaterThan(rounds * 40);
    }

    private static List<Difference> unknown(Result result) {
        return result.differences().stream()
                .filter(each -> !KnownDifference.isKnown(each))
                .toList();
    }

    @Test
    void eachKnownDifferenceIsDocumented() throws IOException {
        String page = Files.readString(BrokerCluster.HOME.resolve("docs/reference/differences.md"))
                .replaceAll("\\s+", " ");
        assertThat(KnownDifference.ALL)
                .isNotEmpty()
                .allSatisfy(each -> assertThat(page).contains(each.documented()));
    }
}
