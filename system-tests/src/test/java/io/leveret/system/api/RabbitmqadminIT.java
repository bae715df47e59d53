package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.Requirement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RabbitMQ's own script, as Debian has it, against the admin. */
@Tag("tools")
@OnSharedCluster
class RabbitmqadminIT {
    private static final String SCRIPT = "/usr/bin/rabbitmqadmin";

    private Cluster cluster;

    private String run(String words) throws Exception {
        List<String> command = new ArrayList<>(List.of(SCRIPT, "--base-uri=" + cluster.adminUrl(), "--format=tsv"));
        command.addAll(List.of(words.split(" ")));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", words, output).isZero();
        return output;
    }

    @Test
    void itDeclaresExportsImportsPublishesAndGets(@TempDir Path directory) throws Exception {
        Requirement.needs("Debian's rabbitmq-server", SCRIPT, "--version");
        cluster = Cluster.shared();
        run("declare policy name=script pattern=^script definition={\"ha-mode\":\"all\"}");
        run("declare queue name=script.q");
        run("declare binding source=amq.topic destination=script.q routing_key=script.#");
        run("export " + directory.resolve("all.json"));
        run("delete queue name=script.q");
        run("import " + directory.resolve("all.json"));

        assertThat(run("list queues name policy")).contains("script.q\tscript");
        assertThat(run("publish exchange=amq.topic routing_key=script.1 payload=hello"))
                .doesNotContain("NOT routed");
        assertThat(run("get queue=script.q ackmode=ack_requeue_false")).contains("hello");
        assertThat(run("list nodes")).contains(Cluster.name(3));
    }
}
