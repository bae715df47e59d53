package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Programs;
import io.leveret.system.harness.Release;
import io.leveret.system.workload.RetryingWorkload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades a cluster under load, with the commands that the manual prints. Waiting retries, deduplication keys, pending
 * dead letters and pauses must survive each step, and a crash of all nodes afterwards. So must the MQTT state and the
 * silences of a release that has them.
 */
@Tag("upgrade")
class QueueStateUpgradeIT {
    private static final int NODES = 3;

    private final List<QueueStateFixture> fixtures = new ArrayList<>();
    private final List<RetryingWorkload> workloads = new ArrayList<>();
    private Path oldRelease;
    private Cluster cluster;

    private interface FixtureStep {
        void run(QueueStateFixture fixture, Channel channel) throws Exception;
    }

    /** Checks what depends on the old release, through one node. */
    private interface ReleaseCheck {
        void run(int node, int upgradedNodes) throws Exception;
    }

    @AfterEach
    void stop() throws Exception {
        workloads.forEach(RetryingWorkload::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void fromFormatFive() throws Exception {
        startOldCluster("1.2.0");

        upgradeAndCrash((node, upgradedNodes) -> {
            if (upgradedNodes > 0 && upgradedNodes < NODES) {
                assertThat(run(1, "rabbitmqctl list_feature_flags")).contains("pending_dead_letters\tdisabled");
            }
            forEachFixture(node, QueueStateFixture::repeatRejections);
        });
    }

    @Test
    void fromFormatSix() throws Exception {
        startOldCluster("1.3.0");
        run(1, "leveretctl set_silence mirrored.first.paused growing");
        run(2, "leveretctl set_silence quorum.last.retrying no_consumer");
        List<String> silences = silences(1);
        assertThat(silences).hasSize(2);

        try (MqttStateFixture mqtt = new MqttStateFixture(cluster, NODES)) {
            upgradeAndCrash((node, upgradedNodes) -> {
                assertThat(silences(node)).isEqualTo(silences);
                mqtt.verify(node, upgradedNodes);
            });
            mqtt.drainAndVerify();
        }
    }

    private List<String> silences(int node) throws Exception {
        return run(node, "leveretctl --silent list_silences").lines().sorted().toList();
    }

    private void upgradeAndCrash(ReleaseCheck check) throws Exception {
        check.run(2, 0);
        verify("before the upgrade", 2);

        upgrade(1);
        // Node 1 still leads these when the flags are enabled, and must then replicate what only it knows.
        createReplicatedFixtures("new", 1);
        for (QueueStateFixture fixture : createReplicatedFixtures("moved", 1)) {
            fixture.moveLeadersTo(2);
        }
        check.run(1, 1);
        verify("with one upgraded node", 1);

        upgrade(2);
        check.run(3, 2);
        verify("with two upgraded nodes", 3);

        upgrade(3);
        await().untilAsserted(() ->
                assertThat(run(3, "rabbitmqctl list_feature_flags")).doesNotContain("disabled"));
        check.run(3, NODES);
        run(3, "rabbitmq-upgrade post_upgrade");
        verify("with the flags enabled", 3);

        for (int node = 1; node <= NODES; node++) {
            cluster.kill(node);
        }
        cluster.startTheDead();
        awaitSynchronisation(1, "rabbitmqctl cluster_status");
        verify("after a crash of all nodes", 2);
        check.run(2, NODES);

        QueueStateFixture.removeLimitsAndDelays(cluster);
        forEachFixture(1, QueueStateFixture::unblock);
        for (RetryingWorkload workload : workloads) {
            workload.finishAndVerify();
        }
        forEachFixture(1, QueueStateFixture::drainAndVerify);
    }

    private void startOldCluster(String version) throws Exception {
        // Otherwise the first upgraded node would stay down while its startup cache is written.
        Programs.node(BrokerCluster.HOME);
        oldRelease = Release.of(version).build();
        cluster = Cluster.startFrom(oldRelease, "queue-state-upgrade", NODES, MqttScenario.SETTINGS, null);
        cluster.policy("mirrored", "^mirrored", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        QueueStateFixture.limitTargets(cluster);
        createReplicatedFixtures("first", 1);
        createReplicatedFixtures("last", 3);
        fixtures.add(new QueueStateFixture(cluster, 2, "unmirrored", "classic"));
        workloads.add(new RetryingWorkload(cluster, NODES, "mirrored.load", "classic"));
        workloads.add(new RetryingWorkload(cluster, NODES, "quorum.load", "quorum"));
    }

    private List<QueueStateFixture> createReplicatedFixtures(String name, int node) throws Exception {
        List<QueueStateFixture> created = List.of(
                new QueueStateFixture(cluster, node, "mirrored." + name, "classic"),
                new QueueStateFixture(cluster, node, "quorum." + name, "quorum"));
        fixtures.addAll(created);
        return created;
    }

    private void upgrade(int node) throws Exception {
        String manual = Files.readString(BrokerCluster.HOME.resolve("docs/operating/upgrading.md"));
        String script = manual.substring(manual.indexOf("## Rolling upgrade")).split("```(sh)?\n", 3)[1];
        cluster.useProgramsOf(oldRelease);
        for (String line : script.lines().toList()) {
            if (line.startsWith("# install")) {
                assertThat(cluster.process("rabbit" + node).waitFor(60, TimeUnit.SECONDS))
                        .isTrue();
                cluster.useProgramsOf(BrokerCluster.HOME);
                cluster.launch(node);
            } else if (line.contains("cluster_status")) {
                awaitSynchronisation(node, line);
            } else {
                run(node, line);
            }
        }
    }

    private void awaitSynchronisation(int node, String statusCommand) {
        await().pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(run(node, statusCommand)).doesNotContain("waits for"));
    }

    private String run(int node, String command) throws Exception {
        Path log = Files.createTempFile(cluster.directory(), "command", ".out");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command);
        builder.environment().putAll(cluster.commandEnvironment(node));
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        assertThat(process.waitFor(5, TimeUnit.MINUTES)).as("%s ends", command).isTrue();
        String output = Files.readString(log);
        assertThat(process.exitValue())
                .as("%s on node %d: %s", command, node, output)
                .isZero();
        return output;
    }

    private void verify(String phase, int node) throws Exception {
        System.out.println("Checking the queues " + phase);
        workloads.forEach(RetryingWorkload::resendConfirmed);
        forEachFixture(node, QueueStateFixture::verify);
        for (RetryingWorkload workload : workloads) {
            workload.awaitProgress();
        }
    }

    private void forEachFixture(int node, FixtureStep step) throws Exception {
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (QueueStateFixture fixture : fixtures) {
                step.run(fixture, channel);
            }
        }
    }
}
