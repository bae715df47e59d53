package io.leveret.system.operator;

import static org.assertj.core.api.Assertions.fail;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Schedule;
import io.leveret.system.operator.Machines.Formation;
import io.leveret.testing.ErrorLines;
import io.leveret.testing.SourceHash;
import io.leveret.testing.TestPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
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
 * Strikes a cluster under load with one {@link OperatorFault} after the other, each with a kill or a partition on top.
 * No confirmed message is lost that any disk still held, there are never two clusters, and all nodes agree on the
 * definitions.
 *
 * <p>Each node leads mirrored, manually synchronised, quorum and unmirrored queues. Clients publish through all nodes
 * and keep adding bindings, and interrupted commands are repeated. At the end the round runs {@code restore_set_aside
 * --all} and consumes everything. It also fails for unexpected or returned messages, exits, timeouts, different member
 * lists and a missing confirmed binding. Duplicates are allowed and counted.
 *
 * <p>Before it destroys a directory, the test exempts the messages whose bodies are in no other. It never exempts a
 * message of a quorum queue, or one that was confirmed before the fault while the mirrors were in sync. A node may be
 * ready for another cluster after a reset or, if it knows no peer, until 8 seconds after a former peer can reach it.
 *
 * <p>Each round is a test of its own, and its seed decides everything. {@code docs/internals/testing.md} shows how to
 * run more.
 */
@Tag("operator")
@Order(Schedule.EARLY)
@ResourceLock(Schedule.LAB)
class OperatorFaultsIT {
    private static final List<OperatorFault> FAULTS = List.of(OperatorFault.values());
    /** By default the source hash picks one of the two formations. */
    private static final long SEED = Long.getLong("operator.seed", 1 + (SourceHash.value() >> 31) * FAULTS.size());

    private static final int ROUNDS = Integer.getInteger("operator.rounds", FAULTS.size());
    /** Has a file as soon as a round is over. The output of the test comes only at its end. */
    private static final Path REPORTS = BrokerCluster.HOME.resolve("system-tests/target/faults");

    private @Nullable Machines machines;
    private String clusterId = "";

    @BeforeAll
    static void checkRequirements() throws Exception {
        Lab.checkRequirements();
    }

    @AfterEach
    void stop() throws Exception {
        Machines stopped = machines;
        machines = null;
        if (stopped != null) {
            stopped.close();
        }
    }

    /** Whether a passive cluster follows. */
    boolean isPaired() {
        return false;
    }

    private static OperatorFault fault(long seed) {
        return FAULTS.get(Math.floorMod(seed - 1, FAULTS.size()));
    }

    private static Formation formation(long seed) {
        return Math.floorDiv(seed - 1, FAULTS.size()) % 2 == 0 ? Formation.JOIN : Formation.LIST;
    }

    private static String title(long seed) {
        return "%s in a cluster formed by %s, -Doperator.seed=%d -Doperator.rounds=1"
                .formatted(fault(seed), formation(seed), seed);
    }

    @TestFactory
    Stream<DynamicTest> noAccidentCostsAMessageOrSplitsTheCluster() {
        TestPlan build = TestPlan.ofThisBuild();
        return LongStream.range(SEED, SEED + ROUNDS)
                .filter(seed -> isPaired() || build.includesFault(OperatorFaultsIT.class, fault(seed)))
                .boxed()
                // Rounds with the same formation share a cluster.
                .sorted(Comparator.comparing(OperatorFaultsIT::formation))
                .map(seed -> DynamicTest.dynamicTest(title(seed), () -> round(seed)));
    }

    private void round(long seed) throws Exception {
        // How a node reports the accident depends on when the kill or the partition comes.
        ErrorLines.expect(
                "serves another cluster", "the cluster has forgotten this node", "was restored to an earlier state");
        boolean isGood = false;
        try {
            Machines running = formed(formation(seed));
            long begin = System.nanoTime();
            OperatorRound round = new OperatorRound(running, clusterId, fault(seed), seed);
            List<String> problems = round.run();
            isGood = problems.isEmpty();
            String report = "%s: %s after %.0f s; %s%n%s%n"
                    .formatted(
                            title(seed),
                            isGood ? "good" : "FAILED",
                            (System.nanoTime() - begin) / 1e9,
                            round.figures(),
                            running.takeSteps());
            if (!isGood) {
                report += "%s%nThe logs and data folders are in %s%n"
                        .formatted(
                                String.join("\n", problems), running.cluster().directory());
            }
            System.out.println(report);
            Files.writeString(
                    Files.createDirectories(REPORTS).resolve((isPaired() ? "paired-" : "operator-") + seed + ".txt"),
                    report);
            if (!isGood) {
                fail(report);
            }
        } finally {
            if (!isGood) {
                // What is still broken must not spoil the next round.
                stop();
            }
        }
    }

    private Machines formed(Formation formation) throws Exception {
        if (machines != null && machines.formation() == formation) {
            return machines;
        }
        stop();
        Machines started = new Machines(formation);
        machines = started;
        for (int node : Machines.NODES) {
            started.start(node);
        }
        Machines.NODES.forEach(started.cluster()::awaitUsable);
        clusterId = new ControlApi(started.cluster())
                .get(1, "/node/process/members")
                .path("cluster")
                .asString();
        // The first command of a build writes its archive of classes, which must not delay a round.
        started.cluster().ctl(1, "ping");
        if (isPaired()) {
            started.addSecondSite();
        }
        started.takeSteps();
        return started;
    }
}
