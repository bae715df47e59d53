package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Debian's RabbitMQ module for Puppet, unchanged. */
@Tag("tools")
class PuppetIT {
    private static final String MODULES = "/usr/share/puppet/modules";
    private static final String PASSWORD = "a $ecret, (too)";

    /** The exit codes of {@code --detailed-exitcodes}. */
    private static final int UNCHANGED = 0;

    private static final int CHANGED = 2;

    @Test
    void aSecondRunChangesNothingAndAThirdRepairsAPassword() throws Exception {
        Requirement.needs("Debian's puppet", "/usr/bin/test", "-x", "/usr/bin/puppet");
        Requirement.needs("Debian's puppet-module-puppetlabs-rabbitmq", "/usr/bin/test", "-d", MODULES + "/rabbitmq");
        try (Cluster cluster = Cluster.startWithoutAdmin("puppet", 1, Map.of())) {
            apply(cluster, "first", CHANGED);
            assertThat(cluster.ctl(1, "-s", "list_users").out().lines())
                    .containsExactlyInAnyOrder("app\t[monitoring, policymaker]", "operator\t[administrator]");
            assertThat(cluster.ctl(1, "list_policies", "-p", "shop").out()).contains("\"ha-params\":2");

            apply(cluster, "second", UNCHANGED);

            assertThat(cluster.ctl(1, "change_password", "app", "other").code()).isZero();
            assertThat(apply(cluster, "third", CHANGED).lines().filter(line -> line.contains("/Stage[main]/")))
                    .singleElement()
                    .asString()
                    .contains("Rabbitmq_user[app]/password");
            assertThat(cluster.ctl(1, "authenticate_user", "app", PASSWORD).code())
                    .isZero();
        }
    }

    private static String apply(Cluster cluster, String name, int code) throws Exception {
        // Without facts, because collecting them would probe the machine and the metadata service of its cloud.
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/puppet",
                "apply",
                "--detailed-exitcodes",
                "--color=false",
                "--facts_terminus=memory",
                "--certname=localhost",
                "--modulepath=" + MODULES));
        Path own = Files.createDirectories(cluster.directory().resolve("puppet"));
        for (String directory : List.of("confdir", "codedir", "vardir", "publicdir", "logdir", "rundir", "ssldir")) {
            command.add("--" + directory + "=" + own.resolve(directory));
        }
        command.add(Cluster.HOME
                .resolve("system-tests/src/test/clients/puppet/provision.pp")
                .toString());
        Map<String, String> environment = new HashMap<>(cluster.commandEnvironment(1));
        environment.put("LC_ALL", "C.UTF-8");
        cluster.run(name, command, environment);
        Process puppet = cluster.process(name);
        assertThat(puppet.waitFor(10, TimeUnit.MINUTES)).isTrue();
        String output = Files.readString(cluster.directory().resolve(name + ".log"));
        assertThat(puppet.exitValue()).as(output).isEqualTo(code);
        return output;
    }
}
