package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import io.leveret.system.harness.Schedule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Installs Leveret outside the checkout in each way without a package manager, and lets a mirror take over a queue.
 *
 * <p>The archive and the RPM run as the user nobody, with only BusyBox and a JRE from jlink. A clone runs as root, with
 * Maven. The test also follows each link in the packaged manuals.
 */
@Tag("scripts")
@Order(Schedule.EARLY)
@ResourceLock(Schedule.DEFAULT_PORTS)
class ArchiveIT {
    private static final int MESSAGES = 100;
    private static final int HEARTBEAT = 17;
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s:#]+)[)#]");
    private static final Pattern SHELL_BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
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
        unpack("archive");

        assertThat(deadLinks("archive")).isEmpty();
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

    @Test
    void theCommandsOfItsReadmeRunAsPrinted() throws Exception {
        unpack("readme");
        LocalLogs.watch(machine.home().resolve("readme/.leveret"));
        String readme = Files.readString(machine.home().resolve("readme").resolve("README.md"));
        String commands = SHELL_BLOCK
                .matcher(readme)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        assertThat(commands).startsWith("bin/leveret up\n");
        assertThat(readme).contains("## Limits", "## Documentation").doesNotContain("mvn ", "docker compose");

        try {
            assertThat(machine.shell("cd readme; export " + SETTINGS + "\n" + commands))
                    .containsSubsequence("rabbit1 is ready", "preparing", "Leveret runs")
                    .containsPattern("(?s)ha.first\t<rabbit1@.*ha.first\t<rabbit[23]@")
                    .contains("Queues lost their leader on node rabbit1@localhost: 1 queue promoted");
        } finally {
            machine.shell("readme/bin/leveret down");
        }
    }

    @Test
    void anOldJavaIsNamed() throws Exception {
        unpack("old");
        assertThat(machine.shell("""
                mkdir -p java11/bin; cp /bin/sh java11/bin/java; echo 'JAVA_VERSION="11.0.2"' >java11/release
                PATH=$PWD/java11/bin:$PATH old/bin/leveret up || echo status $?""")).contains("is Java 11. Install Java 17 or later", "status 69");
    }

    /** Each script is a new shell without variables. */
    @Test
    void nodeAndCommandsReadTheSettingsFile() throws Exception {
        unpack("mq");
        machine.shell("""
                cp mq/etc/leveret.env.example mq/etc/leveret.env
                cat >>mq/etc/leveret.env <<'END'
                LEVERET_NODE_NAME=shop@localhost LEVERET_CLUSTER_INTERFACE=127.0.0.1 LEVERET_INITIAL_MEMBERS=shop@localhost=127.0.0.1
                LEVERET_DATA="$HOME/mq data" LEVERET_SECRET='a secret with $paces' LEVERET_DEFAULT_PASS=clover
                LEVERET_JAVA_OPTS='-Xmx256m -XX:TieredStopAtLevel=1' LEVERET_DISK_FREE_LIMIT=50MB
                END""");
        try {
            machine.shell("""
                    $(sed -n 's,^ExecStart=/opt/leveret,mq,p' mq/systemd/leveret.service.d/archive.conf) >node.log 2>&1 &
                    echo $! >node.pid""");
            machine.shell("mq/bin/rabbitmqctl await_startup --timeout 300 || { cat node.log; exit 1; }");

            assertThat(machine.shell("mq/bin/rabbitmqctl authenticate_user admin clover; mq/bin/rabbitmqctl status"))
                    .contains("shop@localhost");
            assertThat(machine.shell("LEVERET_SECRET='the environment wins' mq/bin/rabbitmqctl status || echo refused"))
                    .contains("refused");
            assertThat(machine.shell("LEVERET_ENV_FILE=typo mq/bin/rabbitmqctl status || echo status $?"))
                    .contains("cannot read typo", "status 78");
        } finally {
            machine.shell(
                    "pid=$(cat node.pid); kill -KILL $pid; while grep -qs java /proc/$pid/cmdline; do sleep 1; done");
        }
    }

    private static void unpack(String directory) throws Exception {
        machine.asRoot("install -m 644 '" + Cluster.HOME + "'/deploy/archive/target/leveret-*.tar.gz leveret.tar.gz");
        machine.shell("tar -xzf leveret.tar.gz; mv leveret-* " + directory);
    }

    /** The links of all pages below a directory that lead to no file in it. */
    private static List<String> deadLinks(String directory) throws IOException {
        Path top = machine.home().resolve(directory);
        List<String> dead = new ArrayList<>();
        try (Stream<Path> files = Files.walk(top)) {
            List<Path> pages = files.filter(each -> each.toString().endsWith(".md")
                            && !Files.isSymbolicLink(each)
                            && !each.startsWith(top.resolve("legal")))
                    .toList();
            assertThat(pages).hasSizeGreaterThan(20);
            for (Path page : pages) {
                LINK.matcher(Files.readString(page))
                        .results()
                        .map(link -> page.resolveSibling(link.group(1)).normalize())
                        .filter(target -> !target.startsWith(top) || !Files.exists(target))
                        .forEach(target -> dead.add(top.relativize(page) + ": " + top.relativize(target)));
            }
        }
        return dead;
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
        assertThat(deadLinks("deb/usr/share/doc/leveret")).isEmpty();
        assertThat(deadLinks("rpm/usr/share/doc/leveret")).isEmpty();
        failOver(
                script ->
                        machine.shell("export LEVERET_DATA=data PATH=$PWD/rpm/usr/share/leveret/bin:$PATH; " + script),
                "rpm");
    }

    /** It has what is committed. Maven's libraries are those of the user who runs the test. */
    @Test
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
            assertThat(shell.run("leveret kill rabbit1 2>&1")).contains("is not running");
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
