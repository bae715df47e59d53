package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Requirement;
import io.leveret.system.harness.Schedule;
import io.leveret.testing.TestPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
    private static final @Nullable Long SEED = Long.getLong("faults.seed");
    private static final Path PICTURES = BrokerCluster.HOME.resolve("system-tests/target/faults");

    private final List<Outcome> outcomes = new ArrayList<>();
    private @Nullable Broker running;
    private @Nullable Lab lab;
    private @Nullable BrokerCluster cluster;

    @BeforeAll
    static void checkRequirements() throws Exception {
        Lab.checkRequirements();
        Requirement.met(
                "loop devices and mkfs.ext4 are needed for disks",
                "/bin/sh",
                "-c",
                "PATH=$PATH:/sbin:/usr/sbin; losetup --find && mkfs.ext4 -V");
    }

    @AfterEach
    void end() throws Exception {
        stop();
        System.out.println(Outcome.table(outcomes));
    }

    private void stop() throws Exception {
        BrokerCluster stopped = cluster;
        cluster = null;
        if (stopped != null) {
            stopped.close();
        }
        Lab left = lab;
        lab = null;
        if (left != null) {
            left.close();
        }
    }

    private static List<Broker> brokers() {
        return Stream.of(System.getProperty("faults.brokers", "LEVERET").split(","))
                .map(Broker::valueOf)
                .toList();
    }

    private static List<Fault> plan() {
        String names = System.getProperty("faults");
        TestPlan build = TestPlan.ofThisBuild();
        List<Fault> chosen = names == null || names.equals("ALL")
                ? Stream.of(Fault.values())
                        .filter(each -> names != null || build.includesFault(FaultInjectionIT.class, each))
                        .toList()
                : Stream.of(names.split(",")).map(Fault::valueOf).toList();
        int rounds = Integer.getInteger("faults.rounds", chosen.size());
        return IntStream.range(0, rounds)
                .mapToObj(round -> chosen.get(round % chosen.size()))
                .toList();
    }

    /** By default a fault's first round has the same seed in a slice as in the whole run. */
    private static long seed(List<Fault> plan, int round) {
        Fault fault = plan.get(round);
        long repeats = Collections.frequency(plan.subList(0, round), fault);
        return SEED == null ? 1 + fault.ordinal() + repeats * Fault.values().length : SEED + round;
    }

    @TestFactory
    Stream<DynamicTest> theClusterKeepsItsPromises() {
        List<Fault> plan = plan();
        return brokers().stream()
                .flatMap(broker -> IntStream.range(0, plan.size())
                        .mapToObj(round -> round(broker, plan.get(round), seed(plan, round))));
    }

    private DynamicTest round(Broker broker, Fault fault, long seed) {
        String title = "%s -Dfaults=%s -Dfaults.seed=%d".formatted(broker.title(), fault, seed);
        return DynamicTest.dynamicTest(title, () -> strike(broker, fault, seed));
    }

    private void strike(Broker broker, Fault fault, long seed) throws Exception {
        if (cluster == null || broker != running) {
            stop();
            running = broker;
            lab = Lab.of(Scene.NODES);
            cluster = broker.start(lab);
        }
        Outcome outcome = new Round(cluster, lab, broker, fault, seed).run();
        outcomes.add(outcome);
        System.out.println(outcome.story());
        draw(fault, seed);
        if (!outcome.problems().isEmpty()) {
            System.out.println("The logs are in " + cluster.folder());
            // What is still broken must not spoil the next round.
            stop();
        }
        if (broker == Broker.LEVERET) {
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
