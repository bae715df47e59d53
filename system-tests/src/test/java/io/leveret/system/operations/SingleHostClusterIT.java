package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Machine;
import io.leveret.system.harness.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster of RabbitMQ's guides, whose nodes share a host and differ only in their names and client ports. */
class SingleHostClusterIT {
    private static final String AT_HOST = "@" + Machine.ADDRESS;

    @Test
    void nodesThatStartTogetherJoinAndAreFoundByName(@TempDir Path state, @TempDir Path otherHost) throws Exception {
        try (Machine machine = new Machine("single-host")) {
            start(machine, state, "hare", 5672);
            start(machine, state, "bunny", 5673);
            machine.awaitLog("hare", "Server startup complete");
            machine.awaitLog("bunny", "Server startup complete");

            assertThatThrownBy(() -> ctl(machine, otherHost, "-n", "absent" + AT_HOST, "stop_app"))
                    .hasMessageContaining("LEVERET_CONTROL");

            ctl(machine, state, "-n", "bunny", "stop_app");
            ctl(machine, state, "-n", "bunny", "join_cluster", "hare" + AT_HOST);
            ctl(machine, state, "-n", "bunny", "start_app");
            ctl(machine, state, "-n", "hare", "await_online_nodes", "2");

            for (Path caller : List.of(state, otherHost)) {
                assertThat(ctl(machine, caller, "-n", "hare" + AT_HOST, "listeners"))
                        .contains("port: 5672,");
                assertThat(ctl(machine, caller, "-n", "bunny" + AT_HOST, "listeners"))
                        .contains("port: 5673,");
            }
        }
    }

    private static void start(Machine machine, Path state, String name, int port) throws Exception {
        Map<String, String> env = Map.of(
                "LEVERET_JAR",
                Programs.node(BrokerCluster.HOME),
                "LEVERET_JAVA_OPTS",
                "-Xmx256m -XX:TieredStopAtLevel=1",
                "LEVERET_STATE_DIR",
                state.toString(),
                "LEVERET_SECRET",
                Cluster.SECRET,
                "RABBITMQ_NODENAME",
                name + AT_HOST,
                "RABBITMQ_NODE_PORT",
                Integer.toString(port),
                "RABBITMQ_SERVER_START_ARGS",
                "-rabbitmq_management listener [{port,1" + port + "}]");
        machine.start(name, env, BrokerCluster.HOME + "/bin/run-node");
    }

    private static String ctl(Machine machine, Path state, String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "LEVERET_STATE_DIR=" + state,
                "LEVERET_SECRET=" + Cluster.SECRET,
                "RABBITMQ_NODENAME=rabbit" + AT_HOST,
                BrokerCluster.HOME + "/bin/rabbitmqctl"));
        command.addAll(List.of(args));
        return String.join("\n", machine.run("ctl", command.toArray(String[]::new)));
    }
}
