package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.Fleet;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Schedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Black-box test of MQTT sessions, retained messages and wills during an {@link MqttFault}, with default timers and without a policy. {@code docs/internals/testing.md} describes the rules and properties. */
@Tag("faults")
@Order(Schedule.EARLY)
@ResourceLock(Schedule.LAB)
class MqttFaultsIT {
    private static final Path REPORTS = BrokerCluster.HOME.resolve("system-tests/target/faults");

    private final Testbed testbed = new Testbed();

    @BeforeAll
    static void checkRequirements() throws Exception {
        Testbed.checkRequirements();
    }

    @AfterEach
    void stop() throws Exception {
        testbed.stop();
    }

    @TestFactory
    Stream<DynamicTest> sessionsRetainedMessagesAndWillsSurvive() {
        return PlannedRound.select(MqttFaultsIT.class, MqttFault.class, "mqtt").stream()
                .map(plan -> DynamicTest.dynamicTest(plan.title(), () -> run(plan)));
    }

    private void run(PlannedRound<MqttFault> plan) throws Exception {
        assertThat(plan.broker()).as("the only supported broker").isEqualTo(Broker.LEVERET);
        Cluster cluster = testbed.ensureRunningWith(Map.of("LEVERET_MQTT", "true"));
        String title = plan.title() + "; the logs are in " + cluster.directory();
        Fleet fleet = new Fleet(cluster, Scene.NODES, plan.seed());
        MqttRound round = new MqttRound(cluster, testbed.lab(), fleet, plan.seed());
        List<String> report = new ArrayList<>();
        boolean isReusable = false;
        try (fleet) {
            report.addAll(round.run(plan.fault()));
            if (!round.hasTimedOut()) {
                cluster.clearVhost();
                isReusable = true;
            }
            assertThat(report).as(title).isEmpty();
        } finally {
            report.add(0, title + "\n" + round.timeline());
            report.forEach(System.out::println);
            report.addAll(fleet.logLines());
            Files.write(
                    Files.createDirectories(REPORTS).resolve("mqtt-%s-%d.txt".formatted(plan.fault(), plan.seed())),
                    report);
            if (!isReusable) {
                testbed.stop();
            }
        }
    }
}
