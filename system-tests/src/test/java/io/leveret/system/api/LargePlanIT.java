package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates, changes and prunes 10,000 mirrored queues with 1,000 policies through the CLI. */
class LargePlanIT {
    private static final int QUEUES = 10_000;
    private static final int POLICIES = 1_000;
    private static final String KINDS = "policies,queues,bindings";

    @TempDir
    private Path directory;

    @Test
    void convergesWithoutLosingMirrorsOrMessages() throws Exception {
        try (Cluster cluster = Cluster.start("large-plan", 3, Map.of("LEVERET_JAVA_OPTS", "-Xmx1g"))) {
            assertThat(apply(cluster, write("old", QUEUES))).isEqualTo("Applied: 21000 created, 0 updated, 0 removed.");
            cluster.awaitInSync("t0.0", 1);
            try (Connection connection = cluster.connect(1)) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                publishToFirstQueue(channel);

                String renamed = write("new", 0);
                // The queue with the message stays, and so does its binding.
                assertThat(apply(cluster, renamed)).isEqualTo("Applied: 1000 created, 0 updated, 20998 removed.");

                assertThat(cluster.ctl(2, "plan", "--prune", KINDS, renamed).code())
                        .isZero();
                publishToFirstQueue(channel);
                assertThat(channel.messageCount("t0.0")).isEqualTo(2);
                // Synchronisation is manual, so a mirror that was dropped would not be in sync again.
                cluster.awaitInSync("t0.0", 1);
            }
        }
    }

    private static void publishToFirstQueue(Channel channel) throws Exception {
        channel.basicPublish("amq.direct", "0", null, new byte[1]);
        channel.waitForConfirmsOrDie(60_000);
    }

    /** Returns the last line of the output. */
    private static String apply(Cluster cluster, String file) throws Exception {
        Cluster.Output output = cluster.ctl(1, "apply", "--yes", "--prune", KINDS, file);
        assertThat(output.code()).as(output.err()).isZero();
        return output.out().lines().reduce("", (previous, line) -> line);
    }

    private String write(String policyPrefix, int queues) throws IOException {
        String policy = "'name':'" + policyPrefix
                + "%1$d','pattern':'^t%1$d[.]','definition':{'ha-mode':'exactly','ha-params':2}";
        String binding =
                "'source':'amq.direct','destination':'t%d.%2$d','destination_type':'queue','routing_key':'%2$d'";
        String json = "{'policies':%s,'queues':%s,'bindings':%s}"
                .formatted(
                        list(POLICIES, policy), list(queues, "'name':'t%d.%d','durable':true"), list(queues, binding));
        return Files.writeString(directory.resolve("definitions.json"), json).toString();
    }

    private static String list(int count, String fields) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{'vhost':'/'," + String.format(Locale.ROOT, fields, i % POLICIES, i) + "}")
                .collect(Collectors.joining(",", "[", "]"));
    }
}
