package io.leveret.ctl.verb.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the health checks, and the commands that show a node or the cluster. */
class HealthVerbsTest extends CtlTest {

    @Test
    void alarmsAreListedAndFailTheirChecks() {
        answers.put("GET /health/checks/alarms", "200 {\"status\":\"ok\"}");
        assertThat(run("check_alarms").out())
                .isEqualTo("Asking node rabbit1@localhost to report any local resource alarms ...\n"
                        + "Node rabbit1@localhost reported no alarms, local or clusterwide\n");
        assertThat(run("alarms", "--formatter", "json").out())
                .isEqualTo("{\"result\":\"ok\",\"node\":\"rabbit1@localhost\",\"alarms\":[]}\n");
        String failed =
                "503 {\"status\":\"failed\",\"alarms\":[{\"node\":\"rabbit2@localhost\",\"resource\":\"memory\"}]}";
        answers.put("GET /health/checks/alarms", failed);
        Run check = run("check_alarms");
        assertThat(check.status()).isEqualTo(69);
        assertThat(check.err()).isEqualTo("Memory alarm on node rabbit2@localhost\n");
        assertThat(run("alarms", "-q").out()).isEqualTo("Memory alarm on node rabbit2@localhost\n");
        answers.put("GET /health/checks/local-alarms", failed.replace("rabbit2", "rabbit1"));
        assertThat(run("check_local_alarms").err()).isEqualTo("Error:\nMemory alarm on node rabbit1@localhost\n");
    }

    @Test
    void portsAndTheBrokerCanBeChecked() {
        answers.put("GET /health/checks/port-listener/5672", "200 {\"status\":\"ok\",\"port\":5672}");
        answers.put("GET /health/checks/port-listener/1", "503 {\"status\":\"failed\",\"ports\":[5672,25672]}");
        assertThat(run("check_port_listener", "5672", "-q").out())
                .isEqualTo("A listener for port 5672 is running on node rabbit1@localhost.\n");
        Run missing = run("check_port_listener", "1");
        assertThat(missing.status()).isEqualTo(69);
        assertThat(missing.err())
                .isEqualTo("No listener for port 1 is active on node rabbit1@localhost. "
                        + "Found listeners that use the following ports: 5672, 25672\n");
        answers.put("GET /node/process", "200 {\"state\":\"running\"}");
        assertThat(run("check_running", "-q").out())
                .isEqualTo("RabbitMQ on node rabbit1@localhost is fully booted and running\n");
        answers.put("GET /node/process", "200 {\"state\":\"stopped\"}");
        assertThat(run("check_running").status()).isEqualTo(69);
        assertThat(run("is_running", "--formatter", "json").out()).startsWith("{\"result\":false,");
    }

    @Test
    void eachCheckPassesOrFailsWithItsRoute() {
        Map.of(
                        "check_virtual_hosts", "virtual-hosts",
                        "check_if_metadata_store_is_initialized", "metadata-store/initialized",
                        "check_if_metadata_store_is_initialized_with_data", "metadata-store/initialized/with-data",
                        "has_reached_target_cluster_size", "reached-target-cluster-size")
                .forEach((verb, check) -> {
                    answers.put("GET /health/checks/" + check, "200 {\"status\":\"ok\"}");
                    assertThat(run(verb).status()).as(verb).isZero();
                    answers.put("GET /health/checks/" + check, "503 {\"status\":\"failed\",\"reason\":\"why\"}");
                    assertThat(run(verb, "-q")).isEqualTo(new Run(69, "", "Error:\nwhy\n"));
                });
    }

    @Test
    void aQuorumQueueWithoutALeaderIsNamed() {
        answers.put(
                "GET /health/checks/quorum-queues-without-elected-leaders?pattern=%5Eq",
                "503 {\"status\":\"failed\",\"queues\":[{\"name\":\"q\",\"vhost\":\"/\"}]}");
        Run run = run("check_for_quorum_queues_without_an_elected_leader", "--across-all-vhosts", "^q");
        assertThat(run.status()).isEqualTo(69);
        assertThat(run.err()).startsWith("queue 'q' in vhost '/' does not have an elected leader");
    }

    @Test
    void theClusterIsShownAsText() {
        answers.put(
                "GET /nodes",
                "200 [{\"name\":\"rabbit1@localhost\",\"running\":true,\"partitions\":[]},"
                        + "{\"name\":\"rabbit2@localhost\",\"running\":false,\"partitions\":[]}]");
        answers.put(
                "GET /overview",
                "200 {\"cluster_name\":\"golden\",\"rabbitmq_version\":\"3.10.8\",\"product_version\":\"1\",\"listeners\":"
                        + "[{\"node\":\"rabbit1@localhost\",\"protocol\":\"amqp\",\"ip_address\":\"127.0.0.1\",\"port\":5672}]}");
        answers.put("GET /feature-flags", "200 [{\"name\":\"user_limits\",\"state\":\"enabled\"}]");
        assertThat(run("cluster_status").out())
                .contains(
                        "Cluster status of node rabbit1@localhost ...\nBasics\n\nCluster name: golden\nTotal CPU cores")
                .contains("Disk Nodes\n\nrabbit1@localhost\nrabbit2@localhost\n\n")
                .contains("Running Nodes\n\nrabbit1@localhost\n\n")
                .contains("Alarms\n\n(none)\n\n")
                .contains(
                        "Node: rabbit1@localhost, interface: 127.0.0.1, port: 5672, protocol: amqp, purpose: AMQP 0-9-1\n")
                .endsWith("Flag: user_limits, state: enabled\n");
        Map<String, String> terminal = Map.of("LEVERET_SECRET", SECRET, "LEVERET_CTL_TERMINAL", "true");
        assertThat(run(terminal, "cluster_status").out())
                .contains("Node: rabbit1@localhost, amqp 5672")
                .doesNotContain("purpose:")
                .endsWith("Feature flags\n\n1 of 1 are enabled. list_feature_flags lists them.\n");
        assertThat(run(terminal, "cluster_status", "--formatter", "json").out()).contains("user_limits");
        assertThat(run("cluster_status", "--formatter", "json").out())
                .contains("\"running_nodes\":[\"rabbit1@localhost\"]", "\"cluster_name\":\"golden\"");
    }

    @Test
    void everyCommandShowsAPortInTheSameWay() {
        String listeners =
                "[{\"node\":\"rabbit1@localhost\",\"protocol\":\"http\",\"ip_address\":\"::\",\"port\":15672}]";
        String told = "nterface: [::], port: 15672, protocol: http, purpose: control API for the admin and CLI tools\n";
        String json = "{\"interface\":\"[::]\",\"node\":\"rabbit1@localhost\",\"port\":15672,\"protocol\":\"http\","
                + "\"purpose\":\"control API for the admin and CLI tools\"}";
        answers.put("GET /nodes", "200 [{\"name\":\"rabbit1@localhost\",\"running\":true,\"partitions\":[]}]");
        answers.put("GET /nodes/rabbit1%40localhost", "200 {\"name\":\"rabbit1@localhost\",\"running\":true}");
        answers.put("GET /overview", "200 {\"listeners\":" + listeners + "}");
        answers.put("GET /feature-flags", "200 []");
        answers.put("GET /vhosts?disable_stats=true", "200 []");
        answers.put("GET /node/listeners", "200 " + listeners);
        assertThat(run("cluster_status").out()).contains("Node: rabbit1@localhost, i" + told);
        assertThat(run("status").out()).contains("\nI" + told);
        assertThat(run("listeners").out()).contains("\nI" + told);
        for (String command : List.of("cluster_status", "status", "listeners")) {
            assertThat(run(command, "--formatter", "json").out()).contains(json);
        }
    }
}
