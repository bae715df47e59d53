package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Breaks a cluster under load, one {@link Fault} after the other, and checks what it promised: no confirmed message is
 * lost, none comes back after its ack, repeated ones are marked, no queue gets stuck, and all nodes go on. Each node has
 * a network and a disk of its own.
 *
 * <p>Each round is a test of its own. {@code docs/internals/testing.md} shows how to run more, and how to do the same to
 * RabbitMQ. What RabbitMQ does wrong is only told, and does not fail the test.
 */
@Tag("faults")
@Order(Schedule.EARLY)
@ResourceLock(Schedule.LAB)
class FaultInjectionIT {
    private static final Path PICTURES = BrokerCluster.HOME.resolve("system-tests/target/faults");

    private final List<Outcome> outcomes = new ArrayList<>();
    private final Testbed testbed = new Testbed();

    @BeforeAll
    static void checkRequirements() throws Exception {
        Testbed.checkRequirements();
    }

    @AfterEach
    void end() throws Exception {
        testbed.stop();
        System.out.println(Outcome.table(outcomes));
    }

    @TestFactory
    Stream<DynamicTest> theClusterKeepsItsPromises() {
        return PlannedRound.select(FaultInjectionIT.class, Fault.class, "faults").stream()
                .map(plan ->
                        DynamicTest.dynamicTest(plan.title(), () -> strike(plan.broker(), plan.fault(), plan.seed())));
    }

    private void strike(Broker broker, Fault fault, long seed) throws Exception {
        assertThat(broker.canMirror())
                .as("%s has mirrored queues", broker.title())
                .isTrue();
        testbed.ensureRunning(broker);
        Outcome outcome = new Round(testbed.cluster(), testbed.lab(), broker, fault, seed).run();
        outcomes.add(outcome);
        System.out.println(outcome.story());
        draw(fault, seed);
        if (!outcome.problems().isEmpty()) {
            System.out.println("The logs are in " + testbed.cluster().directory());
            // What is still broken must not spoil the next round.
            testbed.stop();
        }
        if (broker.isLeveret()) {
            assertThat(outcome.firstProblems()).isEmpty();
        }
    }

    /** The timelines of all brokers that this fault has struck, in one picture. */
    private void draw(Fault fault, long seed) throws IOException {
        List<Timeline> timelines = outcomes.stream()
                .filter(each -> each.fault() == fault && each.seed() == seed)
                .map(Outcome::timeline)
                .toList();
        Files.createDirectories(PICTURES);
        Files.writeString(PICTURES.resolve(fault + "-" + seed + ".svg"), Timeline.picture(timelines));
    }
}
