package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Schedule;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Uses {@code bin/leveret}, the command line and its completion as a person does. It needs zsh and the fixed ports of
 * {@code bin/leveret}.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("scripts")
@Order(Schedule.LATE)
@ResourceLock(Schedule.DEFAULT_PORTS)
class ScriptsIT {
    private static final int FIRST_PORT = 5672;
    private static final String ODD_NAME = "odd $(echo name)";

    private static Path data;

    @BeforeAll
    static void up() throws Exception {
        data = Files.createTempDirectory(Cluster.HOME.resolve("system-tests/target"), "scripts");
        LocalLogs.watch(data);
        assertThat(shell("bin/leveret up --nodes 2 --witness"))
                .containsSubsequence(
                        "unpacking", "starting", "admin is ready", "preparing", "2 nodes", "rabbit3   witness");
        shell("bin/leveretctl set_policy ha . '{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}'");
        try (Connection connection = Cluster.connectTo(FIRST_PORT)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(ODD_NAME, true, false, false, null);
            channel.queueDeclare("shop:orders", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "shop:orders", null, "carrots".getBytes(StandardCharsets.UTF_8));
            channel.waitForConfirmsOrDie();
        }
    }

    @AfterAll
    static void down() throws Exception {
        shell("bin/leveret down");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh"})
    void aTabCompletesCommandsOptionsAndNames(String name) throws Exception {
        String typed = """
                'rabbitmqctl cluster_s' 'bin/leveretctl log_tail --nu' 'leveretctl -n rabbit2@l' \
                'leveretctl -p "/" purge_queue shop:o' 'leveretctl purge_queue "sh' 'leveretctl purge_queue odd\\ ' \
                'leveretctl import_definitions LICEN'""";
        assertThat(shell("zsh system-tests/src/test/clients/shell/press_tab.zsh " + name + " " + typed)
                        .lines())
                .containsExactly(
                        "cluster_status",
                        "--number",
                        "rabbit2@localhost",
                        "shop:orders",
                        "shop:orders",
                        ODD_NAME,
                        "LICENSE");
    }

    @Test
    void theCommandLineStartsFromItsArchive() throws Exception {
        assertThat(shell("JAVA_TOOL_OPTIONS=-verbose:class bin/leveretctl ping | grep 'LeveretCtl source'"))
                .contains("shared objects file");
    }

    @Test
    void aRestartedNodeUsesTheCacheThatWasWrittenInTheBackground() throws Exception {
        Path stamp = data.resolve("lib/node-service.jar").toRealPath().resolveSibling("node-service.stamp");
        Path log = data.resolve("training/node.log");
        await().atMost(Duration.ofMinutes(10))
                .until(() -> Files.exists(stamp) || Files.readString(log).contains("could not write"));
        assertThat(stamp).as(Files.readString(log)).exists();

        assertThat(shell("bin/leveret stop rabbit3; bin/leveret up")).doesNotContain("preparing");
        assertThat(shell("cat /proc/$(cat \"$LEVERET_DATA/rabbit3/node.pid\")/maps"))
                .containsPattern("node-service\\.(jsa|aot)");
    }

    @Test
    void theLogIsReadRotatedAndMadeQuieter() throws Exception {
        assertThat(shell("bin/leveretctl log_tail -N 1000"))
                .contains("rabbit1@localhost accepts clients", "Server startup complete");
        shell(
                "for each in 'set_log_level warning' rotate_logs suspend_listeners resume_listeners; do bin/leveretctl $each; done");
        assertThat(shell("cat $(bin/leveretctl -q log_location)"))
                .contains("AMQP listeners are suspended")
                .doesNotContain(" INFO ");
        assertThat(data.resolve("rabbit1/node.log.1")).content().contains("accepts clients");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rabbit2", "admin"})
    void aFailedStartPrintsItsCauseAndNothingOfEarlierRuns(String process) throws Exception {
        boolean isAdmin = process.equals("admin");
        String setting = isAdmin ? "LEVERET_ADMIN_TRUSTED_PROXIES" : "LEVERET_HEARTBEAT";
        int port = isAdmin ? 15672 : 25673;
        shell("bin/leveret stop " + process);
        for (String command : List.of("start " + process, "up")) {
            String failing = " bin/leveret " + command + " && exit 1; true";
            assertThat(shell(setting + "='a/b/c'" + failing))
                    .contains(process + " has stopped", "cannot start: ", setting)
                    .doesNotContain(" INFO ", "Nonsense");
            assertThat(shell("LEVERET_JAVA_OPTS=-XX:+Nonsense" + failing))
                    .contains("Unrecognized VM option 'Nonsense'")
                    .doesNotContain(" INFO ", setting);
            try (ServerSocket occupied = new ServerSocket(port, 50, InetAddress.getByName("127.0.0.1"))) {
                assertThat(shell(failing)).contains(process + " needs port " + occupied.getLocalPort());
            }
        }
        shell("bin/leveret up");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aLostDiskIsReportedAsLostMessages() throws Exception {
        shell("""
                api() { curl -fsS -u guest:guest -X PUT "127.0.0.1:15672/api/$1" -d "${2:-}"; }
                api vhosts/lossy
                api queues/lossy/receipts '{"durable":true,"node":"rabbit2@localhost"}'
                bin/leveret kill rabbit2
                rm -r "$LEVERET_DATA/rabbit2/data" "$LEVERET_DATA/rabbit2/node.log"
                LEVERET_JOIN=127.0.0.1:15681 bin/leveret start rabbit2
                bin/leveretctl -n rabbit2 await_startup""");

        await().untilAsserted(() -> assertThat(shell("bin/leveretctl timeline -p lossy --severity error"))
                .contains("1 queue whose messages are lost", "empty data directory"));
        assertThat(data.resolve("rabbit2/node.log"))
                .content()
                .containsPattern("the messages of queue .*receipts.* are lost")
                .doesNotContain("keep its disk");
        shell("bin/leveretctl delete_vhost lossy; bin/leveretctl sync_queue shop:orders");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aNewNodeTakesThePlaceOfTheFirst() throws Exception {
        assertThat(shell("bin/leveret add")).contains("rabbit4 has joined");
        try (Connection connection = Cluster.connectTo(FIRST_PORT)) {
            Channel channel = connection.createChannel();
            shell("bin/leveretctl clear_policy ha");
            channel.queueDeclare("unsynced", false, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "unsynced", null, "clover".getBytes(StandardCharsets.UTF_8));
            channel.queueDeclare("alone", true, false, false, null);
            channel.basicPublish(
                    "", "alone", MessageProperties.PERSISTENT_BASIC, "hay".getBytes(StandardCharsets.UTF_8));
            channel.waitForConfirmsOrDie();
            shell("bin/leveretctl set_policy ha '^(?!alone)' '{\"ha-mode\":\"all\"}'");
        }
        String removed = shell("bin/leveret remove rabbit1");
        assertThat(removed).contains("rabbit1 has left", "Set aside 1 message of queue 'alone'");
        shell(removed.lines()
                .filter(line -> line.matches("  (mkdir|bin/leveretctl) .*"))
                .collect(Collectors.joining("\n")));

        assertThat(data.resolve("rabbit1")).doesNotExist();
        assertThat(shell("bin/leveretctl cluster_status"))
                .startsWith("Cluster status of node rabbit2@localhost")
                .contains("rabbit3@localhost, state: running, role: witness", "rabbit4@localhost, state: running")
                .doesNotContain("Node: rabbit1@");
        assertThat(shell("bin/leveretctl peek shop:orders 1")).contains("carrots");
        assertThat(shell("bin/leveretctl peek unsynced 1")).contains("clover");
        assertThat(shell("bin/leveretctl peek alone 1")).contains("hay");
        assertThat(shell("curl -fsS -u guest:guest 127.0.0.1:15672/api/nodes")).contains("rabbit4@localhost");

        shell("bin/leveret kill rabbit4");
        assertThat(shell("bin/leveret remove rabbit4 --force")).contains("rabbit4 has left", "A cluster of two stops");
    }

    private static String shell(String script) throws Exception {
        Path output = data.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("timeout", "300", "bash", "-ec", script)
                .directory(Cluster.HOME.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("LEVERET_DATA", data.toString());
        builder.environment().put("LEVERET_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
        int status = builder.start().waitFor();
        String text = Files.readString(output);
        assertThat(status).as("%s%n%s", script, text).isZero();
        return text;
    }
}
