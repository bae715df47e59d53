package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ansible's modules and the checks of Nagios that know a node only as rabbit@host. */
@Tag("tools")
class ProvisioningIT {
    private static final String ANSIBLE = "/usr/bin/ansible-playbook";
    private static final String NODE = "rabbit@localhost";

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start("provisioning", 1, Map.of(Cluster.FIRST_NAME, NODE));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @Test
    void ansibleSetsUpANodeAndThenFindsNothingToChange() throws Exception {
        Requirement.needs("Debian's ansible", "/usr/bin/test", "-x", ANSIBLE);
        play("first");
        assertThat(cluster.get("/api/queues/shop/orders")
                        .at("/effective_policy_definition/ha-mode")
                        .asString())
                .isEqualTo("all");
        assertThat(cluster.get("/api/bindings/shop/e/sales/q/orders").size()).isOne();
        assertThat(play("second")).contains("changed=0");
    }

    @Test
    void nagiosChecksTheNode() throws Exception {
        // The check "server" takes 0 sockets for a missing figure.
        Connection client = cluster.connect(1);
        for (String name : List.of("server", "watermark", "partition")) {
            Nagios.check(cluster, Nagios.OK, name, "--node=localhost");
        }
        client.close();
    }

    private static String play(String name) throws Exception {
        Path playbook = Cluster.HOME.resolve("system-tests/src/test/clients/ansible/provision.yml");
        Map<String, String> environment = new HashMap<>(cluster.commandEnvironment(1));
        environment.putAll(Map.of("LC_ALL", "C.UTF-8", "no_proxy", "localhost"));
        environment.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE",
                cluster.directory().resolve("enabled_plugins").toString());
        cluster.run(name, List.of(ANSIBLE, "-e", "http_port=" + cluster.adminPort(), playbook.toString()), environment);
        Process ansible = cluster.process(name);
        assertThat(ansible.waitFor(10, TimeUnit.MINUTES)).isTrue();
        String output = Files.readString(cluster.directory().resolve(name + ".log"));
        assertThat(ansible.exitValue()).as(output).isZero();
        return output;
    }
}
