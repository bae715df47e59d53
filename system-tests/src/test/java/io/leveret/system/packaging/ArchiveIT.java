package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import io.leveret.system.harness.Schedule;
import java.nio.charset.StandardCharsets;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Installs Leveret outside the checkout in each way without a package manager, and lets a mirror take over a queue. */
@Tag("scripts")
@Order(Schedule.EARLY)
@ResourceLock(Schedule.DEFAULT_PORTS)
class ArchiveIT {
    private static final int MESSAGES = 100;
    private static final int HEARTBEAT = 17;
    private static final String SETTINGS =
            "LEVERET_HEARTBEAT=" + HEARTBEAT + " LEVERET_JAVA_OPTS='-Xmx256m -XX:TieredStopAtLevel=1' ";

    private static BareMachine machine;

    private interface Shell {
        String run(String script) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        machine = new BareMachine();
        LocalLogs.watch(machine.home().resolve("data"));
        LocalLogs.watch(machine.home().resolve("clone/.leveret"));
    }

    @AfterAll
    static void end() throws Exception {
        machine.close();
    }

    @Test
    void theArchiveNeedsOnlyJava() throws Exception {
        machine.asRoot("install -m 644 '" + Cluster.HOME + "'/deploy/archive/target/leveret-*.tar.gz leveret.tar.gz");
        machine.shell("tar -xzf leveret.tar.gz; mv leveret-* archive");

        assertThat(machine.shell("cat archive/legal/THIRD-PARTY.txt archive/LICENSE"))
                .contains("hazelcast", "Apache License");
        assertThat(machine.shell("cat archive/legal/sbom.cdx.json"))
                .contains("CycloneDX", "pkg:maven/com.hazelcast/hazelcast@", "picocli", "thymeleaf")
                .doesNotContain("junit");
        assertThat(machine.shell("archive/bin/rabbitmqctl help")).contains("rabbitmqctl [");
        assertThat(machine.shell("archive/bin/leveret --version").strip()).matches("\\d+\\.\\d+\\.\\d+.*");
        assertThat(machine.asRoot("archive/bin/rabbitmqadmin --version")).contains("Leveret");
        failOver(script -> machine.shell("export LEVERET_DATA=data PATH=$PWD/archive/bin:$PATH; " + script), "archive");
    }

    /** The files belong to root, as after an installation. */
    @Test
    void soDoTheFilesOfTheRpm() throws Exception {
        Requirement.needs("rpm2cpio or cpio", "/bin/sh", "-c", "type rpm2cpio cpio");
        machine.asRoot("mkdir rpm; cd rpm; rpm2cpio '" + Cluster.HOME
                + "/deploy/rpm/target/leveret.rpm' | cpio -id --quiet; chmod -R a+rX .");

        assertThat(machine.asRoot("mkdir deb; dpkg-deb -x '" + Cluster.HOME + "/deploy/debian/target/leveret.deb' deb;"
                        + " for each in usr/share/leveret etc; do diff -r {deb,rpm}/$each; done"))
                .isEmpty();
        // With the data of the other test, the slow preparation happens once.
        failOver(
                script ->
                        machine.shell("export LEVERET_DATA=data PATH=$PWD/rpm/usr/share/leveret/bin:$PATH; " + script),
                "rpm");
    }

    /** It has what is committed. Maven's libraries are those of the user who runs the test. */
    @Test
    @Tag("long")
    void aCloneBuildsItself() throws Exception {
        machine.asRoot("git clone --quiet 'file://" + Cluster.HOME + "' clone");
        failOver(script -> machine.asRoot("export PATH=$PWD/clone/bin:$PATH; " + script), "clone");
    }

    private static void failOver(Shell shell, String queue) throws Exception {
        try {
            assertThat(shell.run(SETTINGS + "leveret up"))
                    .contains("Leveret runs: 3 nodes")
                    .doesNotContainIgnoringCase("warning");
            assertThat(shell.run("busybox wget -Y off -qO- http://guest:guest@127.0.0.1:15672/api/nodes"))
                    .contains("rabbit3@localhost");
            shell.run("leveretctl set_policy ha . '{\"ha-mode\":\"all\"}'");
            publish(queue);

            shell.run("leveret kill rabbit1");
            assertThat(shell.run("leveret kill rabbit1 2>&1 || echo status $?")).contains("is not running", "status 1");
            consume(queue);

            shell.run("leveret start rabbit1; leveretctl await_startup");
            try (Connection connection = Cluster.connectTo(5672)) {
                assertThat(connection.getHeartbeat()).as("a setting of 'up'").isEqualTo(HEARTBEAT);
            }
        } finally {
            shell.run("leveret down");
        }
        assertThat(shell.run("leveret status").lines()).hasSize(4).allMatch(line -> line.endsWith("is stopped"));
    }

    private static void publish(String queue) throws Exception {
        try (Connection connection = Cluster.connectTo(5672)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(queue, true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish(
                        "", queue, MessageProperties.PERSISTENT_BASIC, ("order " + i).getBytes(StandardCharsets.UTF_8));
            }
            channel.waitForConfirmsOrDie();
        }
    }

    private static void consume(String queue) throws Exception {
        try (Connection connection = Cluster.connectTo(5673)) {
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> connection.createChannel().messageCount(queue) == MESSAGES);
            Channel channel = connection.createChannel();
            for (int i = 0; i < MESSAGES; i++) {
                GetResponse got = channel.basicGet(queue, true);
                assertThat(got.getBody()).asString(StandardCharsets.UTF_8).isEqualTo("order " + i);
            }
        }
    }
}
