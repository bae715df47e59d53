package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A node that warms up keeps nothing of it, and serves as any other. */
class WarmUpIT {
    @Test
    void aWarmNodeIsEmptyAndTracesAMessage() throws Exception {
        try (Cluster cluster = Cluster.start("warm", 1, Map.of("LEVERET_WARM_UP_MESSAGES", "100"));
                Connection connection = cluster.connect(1)) {
            assertThat(cluster.directory().resolve("rabbit1.log"))
                    .content()
                    .contains("warming up")
                    .doesNotContain("warm-up failed")
                    .containsOnlyOnce("accepts clients");
            assertThat(cluster.get("/api/queues")).isEmpty();
            assertThat(cluster.raw(cluster.controlPort(1), "/actuator/health/liveness"))
                    .isEqualTo(200);

            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, Map.of());
            FutureTask<Cluster.Output> trace = new FutureTask<>(() -> cluster.ctl(1, "trace_message", "q"));
            CompletableFuture.runAsync(trace);
            await().until(() -> {
                channel.basicPublish("", "q", null, new byte[7]);
                return trace.isDone();
            });
            assertThat(trace.get().out()).containsSubsequence("accepted 7 bytes, transient", "committed");
        }
    }
}
