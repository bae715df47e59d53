package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs a cluster with the delay, bandwidth, packet loss and disks of {@link Lab#slowDown}. */
@Tag("faults")
@Isolated("expects no eviction, which CPU contention can cause")
class SlowNetworkIT {
    private static final int MESSAGES = 600;

    private final Testbed testbed = new Testbed(true);

    @BeforeAll
    static void checkRequirements() throws Exception {
        Testbed.checkRequirements();
    }

    @AfterEach
    void stop() throws Exception {
        testbed.stop();
    }

    @TestFactory
    Stream<DynamicTest> faultsLoseNoMessage() {
        return Stream.of(Fault.KILL_LEADER, Fault.ISOLATE, Fault.PARTIAL)
                .map(fault -> DynamicTest.dynamicTest(fault.name(), () -> runRound(fault)));
    }

    private void runRound(Fault fault) throws Exception {
        testbed.ensureRunning(Broker.LEVERET);
        Outcome outcome = new Round(testbed.cluster(), testbed.lab(), Broker.LEVERET, fault, 1 + fault.ordinal()).run();
        System.out.println(outcome.story());
        assertThat(outcome.firstProblems())
                .as("the logs are in %s", testbed.cluster().directory())
                .isEmpty();
    }

    @Test
    void healthyMirrorsAreNotEvicted() throws Exception {
        testbed.ensureRunning(Broker.LEVERET);
        Cluster cluster = (Cluster) testbed.cluster();
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, Map.of());
            channel.confirmSelect();
            for (int i = 0; i < 100; i++) {
                channel.basicPublish("", "q", MessageProperties.PERSISTENT_BASIC, new byte[100_000]);
            }
            channel.waitForConfirmsOrDie(60_000);
            long syncStart = System.nanoTime();
            cluster.policy("all", "^q", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
            cluster.awaitInSync("q", 2);
            System.out.println("10 MB are mirrored after " + Duration.ofNanos(System.nanoTime() - syncStart));
            for (int i = 0; i < MESSAGES; i++) {
                long start = System.nanoTime();
                channel.basicPublish("", "q", MessageProperties.PERSISTENT_BASIC, new byte[1_000]);
                channel.waitForConfirmsOrDie(60_000);
                assertThat(Duration.ofNanos(System.nanoTime() - start))
                        .as("a confirm takes a round trip and an fsync")
                        .isGreaterThan(Duration.ofMillis(40));
            }
        }
        HttpRequest metrics =
                HttpRequest.newBuilder(URI.create(cluster.metricsUrl(1))).build();
        assertThat(cluster.http
                        .send(metrics, HttpResponse.BodyHandlers.ofString())
                        .body()
                        .lines())
                .filteredOn(line -> line.startsWith("leveret_mirror_evictions_total"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0"));
    }
}
