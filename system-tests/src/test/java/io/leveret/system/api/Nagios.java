package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The checks of Debian's nagios-plugins-rabbitmq. */
final class Nagios {
    static final int OK = 0;
    static final int CRITICAL = 2;

    private Nagios() {}

    /** Runs a check that must end with this state. @return its output */
    static String check(Cluster cluster, int state, String name, String... options) throws Exception {
        String script = "/usr/bin/check_rabbitmq_" + name;
        Requirement.needs("Debian's nagios-plugins-rabbitmq", "/usr/bin/test", "-x", script);
        List<String> command = new ArrayList<>(
                List.of(script, "--hostname=127.0.0.1", "--port=" + cluster.adminPort(), "--timeout=60"));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("no_proxy", "127.0.0.1");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", name, output).isEqualTo(state);
        return output;
    }
}
