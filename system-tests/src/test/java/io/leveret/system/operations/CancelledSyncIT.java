package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A command that waits for a synchronisation learns that another one has cancelled it. */
class CancelledSyncIT {
    @Test
    void syncQueueFailsWhenItsSynchronisationIsCancelled() throws Exception {
        try (Cluster cluster = Cluster.startWithoutAdmin("cancelled-sync", 2, Map.of())) {
            try (Connection connection = cluster.connect(1)) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("late", true, false, false, null);
                channel.confirmSelect();
                for (int i = 0; i < 300; i++) {
                    channel.basicPublish("", "late", MessageProperties.PERSISTENT_BASIC, new byte[100_000]);
                }
                channel.waitForConfirmsOrDie(60_000);
            }
            cluster.ctlOrFail(1, "set_policy", "ha", "late", "{\"ha-mode\":\"all\"}");
            await().until(() ->
                    cluster.ctlOrFail(1, "list_queues", "slave_pids").contains(Cluster.name(2)));
            // An alarm on the leader's node holds the synchronisation up.
            cluster.ctlOrFail(1, "set_vm_memory_high_watermark", "0");
            await().until(() -> cluster.ctl(1, "check_alarms").code() != 0);

            Path output = cluster.directory().resolve("sync.out");
            ProcessBuilder builder = new ProcessBuilder("bash", "-c", "exec leveretctl sync_queue late");
            builder.environment().putAll(cluster.commandEnvironment(1));
            Process sync = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                await().untilAsserted(() -> assertThat(output).content().contains("of 300 messages"));
                cluster.ctlOrFail(1, "cancel_sync_queue", "late");
                assertThat(sync.waitFor(2, TimeUnit.MINUTES)).isTrue();
                assertThat(output).content().contains("the synchronisation was cancelled");
                assertThat(sync.exitValue()).isEqualTo(69);
            } finally {
                sync.destroy();
            }
        }
    }
}
