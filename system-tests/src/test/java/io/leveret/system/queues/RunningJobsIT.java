package io.leveret.system.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A rolling restart under workers with long jobs, on a mirrored queue with a plain {@code ha-mode} policy. */
class RunningJobsIT {
    private static final String QUEUE = "jobs";
    private static final int WORKERS = 50;
    private static final int JOBS = 5_000;
    private static final Duration JOB_DURATION = Duration.ofSeconds(5);

    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    /** By job: the node of the last worker that got it. */
    private final Map<String, Integer> holders = new ConcurrentHashMap<>();

    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final AtomicInteger finished = new AtomicInteger();
    private final AtomicInteger repeated = new AtomicInteger();
    private volatile int nodeInMaintenance;
    private Cluster cluster;

    @AfterEach
    void stop() throws InterruptedException {
        timer.shutdownNow();
        connections.forEach(Connection::abort);
        cluster.close();
    }

    @Test
    void noJobOfAWorkerThatStaysConnectedIsRepeated() throws Exception {
        cluster = Cluster.start("running-jobs", 3);
        cluster.policy("ha", "^jobs$", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        publishJobs();
        for (int worker = 0; worker < WORKERS; worker++) {
            startWorker(1 + worker % 3, JOB_DURATION.toMillis() * worker / WORKERS);
        }

        for (int node = 1; node <= 3; node++) {
            cluster.awaitInSync(QUEUE, 2);
            Leaders.ensureOn(cluster, QUEUE, node);
            awaitJobs(WORKERS / 2);
            nodeInMaintenance = node;
            assertThat(cluster.ctl(node, "drain").code()).isZero();
            assertThat(cluster.leader(QUEUE)).isNotEqualTo(node);
            cluster.stop(node);
            cluster.restart(node);
            awaitJobs(WORKERS);
        }

        System.out.println(finished + " jobs; " + repeated + " were repeated after their workers were disconnected");
        assertThat(problems).isEmpty();
    }

    private void publishJobs() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(QUEUE, true, false, false, null);
            channel.confirmSelect();
            for (String job : IntStream.range(0, JOBS).mapToObj(String::valueOf).toList()) {
                channel.basicPublish("", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, job.getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private void awaitJobs(int count) {
        int wanted = finished.get() + count;
        await().atMost(Duration.ofMinutes(2)).until(() -> finished.get() >= wanted);
    }

    /** A worker that loses its connection continues on the next node. */
    private void startWorker(int node, long delayMillis) {
        timer.schedule(
                () -> {
                    Connection connection = cluster.connect(node);
                    connections.add(connection);
                    connection.addShutdownListener(cause -> {
                        if (!timer.isShutdown()) {
                            startWorker(node % 3 + 1, 0);
                        }
                    });
                    Channel channel = connection.createChannel();
                    channel.basicQos(1);
                    return channel.basicConsume(QUEUE, false, (tag, job) -> run(job, channel, node), tag -> {});
                },
                delayMillis,
                TimeUnit.MILLISECONDS);
    }

    private void run(Delivery delivery, Channel channel, int node) {
        String job = new String(delivery.getBody(), UTF_8);
        Integer previous = holders.put(job, node);
        if (previous != null && previous == nodeInMaintenance) {
            repeated.incrementAndGet();
        } else if (previous != null) {
            problems.add("job " + job + " of a worker on node " + previous + " is repeated");
        }
        timer.schedule(
                () -> {
                    try {
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                        finished.incrementAndGet();
                    } catch (IOException | ShutdownSignalException e) {
                        // Its node was drained, so another worker gets the job.
                    }
                },
                JOB_DURATION.toMillis(),
                TimeUnit.MILLISECONDS);
    }
}
