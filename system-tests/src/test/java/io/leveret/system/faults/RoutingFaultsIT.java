package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Schedule;
import io.leveret.system.routing.RoutingHistory;
import io.leveret.system.routing.RoutingWorkload;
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
 * Black-box test of whole applications, which declare, bind and unbind during a {@link RoutingFault}. It checks that no confirmed
 * message is lost on the way to its queue: {@link RoutingHistory} has the rule. Brokers run with their default timers, and the test
 * uses only AMQP and HTTP. {@code docs/internals/testing.md} describes the properties.
 */
@Tag("routing")
@Order(Schedule.EARLY)
@ResourceLock(Schedule.LAB)
class RoutingFaultsIT {
    private static final Path REPORTS = BrokerCluster.HOME.resolve("system-tests/target/faults");

    private final Testbed testbed = new Testbed();
    private final List<RoutingOutcome> outcomes = new ArrayList<>();

    @BeforeAll
    static void checkRequirements() throws Exception {
        Testbed.checkRequirements();
        RoutingWorkload.checkRequirements();
    }

    @AfterEach
    void stop() throws Exception {
        testbed.stop();
        System.out.println(RoutingOutcome.table(outcomes));
    }

    @TestFactory
    Stream<DynamicTest> confirmedMessagesReachEveryBoundQueue() {
        return PlannedRound.select(RoutingFaultsIT.class, RoutingFault.class, "routing").stream()
                .filter(plan -> plan.fault() != RoutingFault.ROLLING_UPGRADE || plan.broker() == Broker.LEVERET)
                .map(plan -> DynamicTest.dynamicTest(plan.title(), () -> run(plan)));
    }

    private void run(PlannedRound<RoutingFault> plan) throws Exception {
        if (plan.fault() == RoutingFault.ROLLING_UPGRADE) {
            testbed.startBeforeUpgrade();
        } else {
            testbed.ensureRunning(plan.broker());
        }
        String logs = "the logs are in " + testbed.cluster().directory();
        RoutingRound round = new RoutingRound(plan, testbed);
        List<String> report = new ArrayList<>(List.of(logs));
        boolean isReusable = false;
        try {
            RoutingOutcome outcome = round.run();
            outcomes.add(outcome);
            report.addAll(outcome.problems());
            report.add(outcome.row());
            if (!round.hasTimedOut()) {
                testbed.cluster().clearVhost();
                isReusable = true;
            }
            if (plan.broker().isLeveret()) {
                assertThat(outcome.problems()).as("%s; %s", plan.title(), logs).isEmpty();
            }
        } finally {
            report.add(0, plan.title() + "\n" + round.timeline());
            report.forEach(System.out::println);
            String name = "routing-%s-%s-%d.txt".formatted(plan.broker(), plan.fault(), plan.seed());
            Files.write(Files.createDirectories(REPORTS).resolve(name), report);
            if (!isReusable) {
                testbed.stop();
            }
        }
    }
}
