package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A short benchmark: what a message costs three nodes, in units of {@link ReferenceWork}. It writes {@code target/cost.txt}, which
 * compares that with {@code cost.properties}. It fails for a message that does not arrive, and never for a time.
 */
@Tag("ci")
@Tag("load")
@Isolated
class CostIT {
    private static final int MESSAGES = 40_000;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;
    private static final int CONFIRMED_TOGETHER = 500;
    private static final int ACKED_TOGETHER = 50;
    private static final double NOTED_FROM = 4.0 / 3;

    /** The compilers are left out, because they are not done in so short a time. */
    private static final Pattern COUNTED_THREADS = Pattern.compile("leveret-(loop|journal).*|GC Thread.*");

    @Test
    void theCostOfAMessageIsReported() throws Exception {
        Properties landed = new Properties();
        try (InputStream in = CostIT.class.getResourceAsStream("/cost.properties")) {
            landed.load(in);
        }
        StringBuilder report = new StringBuilder(
                "| Queue | CPU per message, in reference units | landed | change |\n|---|---|---|---|\n");
        try (Cluster cluster = Cluster.startWithoutAdmin(
                "cost",
                3,
                Map.of("LEVERET_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=4", "LEVERET_EVENT_LOOPS", "1"))) {
            Cluster.Output policy = cluster.ctl(1, "set_policy", "all", "^mirrored$", "{\"ha-mode\":\"all\"}");
            assertThat(policy.code()).as(policy.err()).isZero();
            for (String queue : List.of("mirrored", "plain")) {
                double cost = cost(cluster, queue, queue.equals("mirrored") ? 2 : 1);
                double before = Double.parseDouble(landed.getProperty(queue));
                report.append(String.format(
                        Locale.ROOT,
                        "| %s | %.2f | %.2f | %+.0f %% %s|%n",
                        queue,
                        cost,
                        before,
                        100 * (cost / before - 1),
                        cost / before >= NOTED_FROM ? "**SLOWER: see BENCHMARKS.md** " : ""));
            }
        }
        Files.writeString(BrokerCluster.HOME.resolve("system-tests/target/cost.txt"), report);
    }

    /** Messages and reference work take turns, because the speed of a shared machine changes within seconds. */
    private static double cost(Cluster cluster, String queue, int consumerNode) throws Exception {
        try (Connection from = cluster.connect(1);
                Connection to = cluster.connect(consumerNode)) {
            Channel publisher = from.createChannel();
            publisher.queueDeclare(queue, true, false, false, Map.of());
            publisher.confirmSelect();
            Semaphore delivered = consume(to.createChannel(), queue);
            double[] costs = new double[WARM_UP_ROUNDS + ROUNDS];
            for (int round = 0; round < costs.length; round++) {
                long before = cpuNanos(cluster);
                ReferenceWork reference = new ReferenceWork();
                for (int sent = 0; sent < MESSAGES; sent += CONFIRMED_TOGETHER) {
                    for (int i = 0; i < CONFIRMED_TOGETHER; i++) {
                        publisher.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[1_000]);
                    }
                    reference.run();
                    publisher.waitForConfirmsOrDie(60_000);
                }
                assertThat(delivered.tryAcquire(MESSAGES, 2, TimeUnit.MINUTES)).isTrue();
                costs[round] = (cpuNanos(cluster) - before) / reference.nanosPerUnit() / MESSAGES;
            }
            Arrays.sort(costs, WARM_UP_ROUNDS, costs.length);
            return costs[WARM_UP_ROUNDS + ROUNDS / 2];
        }
    }

    private static Semaphore consume(Channel channel, String queue) throws IOException {
        Semaphore delivered = new Semaphore(0);
        channel.basicQos(CONFIRMED_TOGETHER);
        channel.basicConsume(
                queue,
                (tag, delivery) -> {
                    if (delivery.getEnvelope().getDeliveryTag() % ACKED_TOGETHER == 0) {
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), true);
                    }
                    delivered.release();
                },
                tag -> {});
        return delivered;
    }

    private static long cpuNanos(Cluster cluster) throws IOException {
        long nanos = 0;
        for (int node = 1; node <= 3; node++) {
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + cluster.pid(node) + "/task"))) {
                nanos += threads.mapToLong(CostIT::cpuNanos).sum();
            }
        }
        return nanos;
    }

    private static long cpuNanos(Path thread) {
        try {
            return COUNTED_THREADS
                            .matcher(Files.readString(thread.resolve("comm")).strip())
                            .matches()
                    ? Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
                    : 0;
        } catch (IOException ended) {
            return 0; // the counted threads do not end
        }
    }
}
