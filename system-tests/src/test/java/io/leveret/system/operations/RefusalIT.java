package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.testing.FreePorts;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that cannot start logs the reason in one line. A running node does not reveal its secret. */
@OnSharedCluster
class RefusalIT {
    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.shared();
    }

    @Test
    void aLockedDataDirectoryIsNotShared() throws Exception {
        Cluster.Output second =
                cluster.runNode(Map.of("LEVERET_DATA", cluster.data(1).toString()));

        assertThat(second.code()).isNotZero();
        assertThat(second.out().lines().filter(line -> line.contains("is locked by another node")))
                .hasSize(1);
        assertThat(second.out()).doesNotContain("\tat ");
    }

    @Test
    void theErrorNamesAWrongSetting() throws Exception {
        Cluster.Output wrong = cluster.runNode(Map.of("LEVERET_AMQP_PORT", "seventy"));

        assertThat(wrong.code()).isNotZero();
        assertThat(lastLine(wrong)).contains("LEVERET_AMQP_PORT");
    }

    @ParameterizedTest
    @CsvSource({"0, inter-node port", "2, Raft port", "3, control port", "4, AMQP port"})
    void theErrorNamesAPortInUse(int index, String name) throws Exception {
        List<Integer> ports = FreePorts.choose(5);
        try (ServerSocket taken = new ServerSocket(ports.get(index))) {
            Cluster.Output refused = cluster.runNode(Map.of(
                    "LEVERET_INITIAL_MEMBERS",
                    "rabbit1@localhost=127.0.0.1:%d:%d:%d:%d"
                            .formatted(ports.get(0), ports.get(1), ports.get(2), ports.get(3)),
                    "LEVERET_NODE_NAME",
                    "rabbit1@localhost",
                    "LEVERET_AMQP_PORT",
                    String.valueOf(ports.get(4))));

            assertThat(refused.code()).isNotZero();
            assertThat(refused.out())
                    .containsPattern("cannot start: cannot listen on " + name + " \\S*" + taken.getLocalPort() + ": ");
        }
    }

    @Test
    void logsAndProcessListsDoNotContainTheSecret() throws Exception {
        try (Stream<Path> logs = Files.list(cluster.directory())) {
            for (Path each :
                    logs.filter(path -> path.toString().endsWith(".log")).toList()) {
                assertThat(Files.readString(each))
                        .doesNotContain(Cluster.SECRET)
                        .doesNotContain("guest:guest");
            }
        }
        for (long process : cluster.processIds()) {
            assertThat(Files.readString(Path.of("/proc/" + process + "/cmdline")))
                    .doesNotContain(Cluster.SECRET);
        }
    }

    @Test
    void theControlApiRefusesRequestsWithoutTheSecret() throws Exception {
        for (String path : List.of("/control/overview", "/control/users", "/control/definitions", "/actuator/env")) {
            assertThat(cluster.raw(cluster.controlPort(1), path)).as(path).isIn(401, 403, 404);
        }
    }

    private static String lastLine(Cluster.Output output) {
        List<String> lines = output.out().lines().toList();
        return lines.get(lines.size() - 1);
    }
}
