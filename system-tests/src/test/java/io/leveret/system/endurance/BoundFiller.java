package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.capacity.ClassHistogram;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import java.io.File;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * Drives the structures that would otherwise grow for hours to their default bounds, with ordinary requests in the vhost
 * "/". It asserts on the survivor that they stop there. Not thread-safe.
 */
public final class BoundFiller {
    private static final int ENTRIES_PER_TOPIC = 2_000;
    private static final int SURPLUS_ENTRIES = 200;
    private static final int COMMANDS_PER_SNAPSHOT = 20_000;
    private static final int COMMANDS_PER_STEP = 1_000;
    private static final int THREADS = 16;

    private final Cluster cluster;
    private long nextName;

    private interface Request {
        void send(String uniqueName) throws Exception;
    }

    public BoundFiller(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Fills the topics to which the rounds add requests. */
    public void fillTimeline() throws Exception {
        fillTopic(name -> createAndDelete("exchanges/%2F/" + name, "{\"type\":\"direct\"}"));
        fillTopic(name -> createAndDelete("global-parameters/" + name, "{\"value\":1}"));
    }

    /** @param pair adds two entries */
    private void fillTopic(Request pair) throws Exception {
        long empty = timelineEntries();
        repeat(ENTRIES_PER_TOPIC / 2, pair);
        long full = timelineEntries();
        repeat(SURPLUS_ENTRIES / 2, pair);
        assertThat(full - empty).as("entries of the filled topic").isGreaterThan(ENTRIES_PER_TOPIC - SURPLUS_ENTRIES);
        assertThat(timelineEntries() - full).as("growth of the full topic").isLessThan(SURPLUS_ENTRIES / 2);
    }

    private long timelineEntries() throws Exception {
        return ResourceMonitor.timelineEntries(ClassHistogram.of(cluster.pid(ResourceMonitor.SURVIVOR)));
    }

    private void createAndDelete(String path, String body) throws Exception {
        for (String method : List.of("PUT", "DELETE")) {
            BrokerCluster.Answer response = cluster.api(method, "/api/" + path, method.equals("PUT") ? body : "");
            assertThat(response.status())
                    .as("%s %s: %s", method, path, response.body())
                    .isLessThan(300);
        }
    }

    /** Declares and deletes exchanges until the next Raft snapshot, which truncates the log. */
    public void advanceToSnapshot() throws Exception {
        List<File> before = snapshots();
        try (Connection connection = cluster.connect(ResourceMonitor.SURVIVOR)) {
            for (int commands = 0; snapshots().equals(before); commands += COMMANDS_PER_STEP) {
                assertThat(commands).as("commands without a snapshot").isLessThan(2 * COMMANDS_PER_SNAPSHOT);
                repeat(COMMANDS_PER_STEP / 2, name -> {
                    try (Channel channel = connection.createChannel()) {
                        channel.exchangeDeclare(name, "direct");
                        channel.exchangeDelete(name);
                    }
                });
            }
        }
    }

    private List<File> snapshots() {
        File metadata =
                cluster.data(ResourceMonitor.SURVIVOR).resolve("metadata").toFile();
        return ResourceMonitor.files(metadata, "snapshot\\.\\d+_\\d+").sorted().toList();
    }

    private void repeat(int count, Request request) throws Exception {
        List<Callable<Void>> tasks = IntStream.range(0, count)
                .mapToObj(i -> "filler-" + nextName++)
                .<Callable<Void>>map(name -> () -> {
                    request.send(name);
                    return null;
                })
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<Void> result : threads.invokeAll(tasks)) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
