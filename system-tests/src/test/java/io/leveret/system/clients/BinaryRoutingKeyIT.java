package io.leveret.system.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.Release;
import io.leveret.system.harness.Requirement;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A GBK routing key of the maximum length is refused during an upgrade from 1.2.0, and keeps its bytes afterwards. */
@Tag("clients")
class BinaryRoutingKeyIT {
    private static final String PYTHON = "/usr/bin/python3";
    private static final String FLAG = "binary_routing_keys";
    private static final String KEY =
            Base64.getEncoder().encodeToString(("cn." + "订单".repeat(63)).getBytes(Charset.forName("GBK")));

    private Cluster cluster;

    @Test
    void keepsItsBytesOnceAllNodesAreUpgraded(@TempDir Path backup) throws Exception {
        Requirement.needs("python3-pika", PYTHON, "-c", "import pika");
        try (Cluster started = Cluster.startFrom(Release.of("1.2.0").build(), "binary-keys", 3)) {
            cluster = started;
            declareQueues();
            cluster.useProgramsOf(Cluster.HOME);
            restart(1);
            restart(2);
            assertThat(pika(1, "publish", "amq.topic", KEY)).contains("PRECONDITION_FAILED", FLAG);
            restart(3);
            await().until(() -> pika(1, "publish", "amq.topic", KEY).equals("confirmed"));

            assertThat(pika(1, "publish", "", KEY)).isEqualTo("returned " + KEY);
            assertSurvivesFailoverAndRestart();
            assertSurvivesBackup(backup);
            assertThat(pika(1, "reject", "work")).isEqualTo(KEY);
            await().untilAsserted(() -> assertThat(pika(2, "get", "dead")).isEqualTo(KEY + " " + KEY));
            assertShownInBase64();
            ctl("requeue_messages", "dead");
            assertThat(pika(3, "get", "work")).isEqualTo(KEY + " " + KEY);
            assertSurvivesShovel();
        }
    }

    private void declareQueues() throws Exception {
        cluster.policy("ha", "", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("work", true, false, false, Map.of("x-dead-letter-exchange", "amq.fanout"));
            channel.queueDeclare("dead", true, false, false, Map.of());
            channel.queueBind("work", "amq.topic", "cn.*");
            channel.queueBind("dead", "amq.fanout", "");
        }
        cluster.awaitInSync("work", 2);
    }

    private void assertSurvivesFailoverAndRestart() throws Exception {
        Leaders.ensureOn(cluster, "work", 3);
        cluster.kill(3);
        await().untilAsserted(() -> assertThat(pika(1, "get", "work")).isEqualTo(KEY));
        cluster.kill(2);
        cluster.kill(1);
        cluster.startTheDead();
        cluster.awaitInSync("work", 2);
        for (int node = 1; node <= 3; node++) {
            assertThat(pika(node, "get", "work")).isEqualTo(KEY);
        }
    }

    private void assertSurvivesBackup(Path backup) throws Exception {
        ctl("backup", backup.toString());
        assertThat(backup.resolve("manifest.json")).content().contains("\"format\":3");
        ctl("purge_queue", "work");
        ctl("restore", backup.toString());
        assertThat(pika(2, "get", "work")).isEqualTo(KEY);
    }

    private void assertShownInBase64() throws Exception {
        String shown = "Not UTF-8, base64 is: " + KEY;
        String get = "{\"count\":1,\"ackmode\":\"ack_requeue_true\",\"encoding\":\"auto\"}";
        assertThat(cluster.api("POST", "/api/queues/%2F/dead/get", get).json().findValuesAsString("routing_key"))
                .containsExactly(shown);
        assertThat(cluster.get("/api/queues/%2F/dead/messages?routing_key=" + URLEncoder.encode(shown, UTF_8))
                        .findValuesAsString("routing_key"))
                .containsExactly(shown);
    }

    private void assertSurvivesShovel() throws Exception {
        String uri = "amqp://guest:guest@127.0.0.1:" + cluster.amqpPort(2);
        ctl("set_parameter", "shovel", "remote", """
                {"src-uri":"%s","src-queue":"work","dest-uri":"%s","dest-exchange":"amq.fanout"}""".formatted(uri, uri));
        assertThat(pika(1, "reject", "dead")).isEqualTo(KEY + " " + KEY);
    }

    private void restart(int node) throws Exception {
        cluster.stop(node);
        cluster.restart(node);
        cluster.awaitInSync("work", 2);
    }

    private void ctl(String... words) throws Exception {
        Cluster.Output output = cluster.ctl(1, words);
        assertThat(output.code()).as("%s", output).isZero();
    }

    private String pika(int node, String... words) throws Exception {
        Path script = Cluster.HOME.resolve("system-tests/src/test/clients/python/pika_binary_key.py");
        List<String> command =
                new ArrayList<>(List.of(PYTHON, script.toString(), String.valueOf(cluster.amqpPort(node))));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    }
}
